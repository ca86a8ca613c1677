#!/bin/sh
# Workflow engines still call Apptainer by its former name.
exec apptainer "$@"
