#!/bin/sh
# Runs the program $0 with a pipe as its standard input.
# shellcheck disable=SC2002
cat | "$0" "$@"
