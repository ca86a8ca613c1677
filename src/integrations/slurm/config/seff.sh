#!/bin/sh
# SLURM's seff needs its Perl API, which the members lack. Job scripts often end with a call of it.
echo 'seff: this is the output of "clusterctl job show"' >&2
exec clusterctl job show "$@"
