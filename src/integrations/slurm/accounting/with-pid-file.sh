#!/bin/sh
# Writes its PID to the file $0, and becomes the program $@.
echo $$ >"$0"
exec "$@"
