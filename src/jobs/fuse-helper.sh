#!/bin/sh
# Apptainer starts this in place of the FUSE program of the same name, which serves an image's files. SLURM may signal every process of a
# job, and a job that saves its work on a signal still needs its image. The program ends when the image is unmounted.
PATH=/usr/libexec/apptainer/bin:/usr/local/bin:/usr/bin:/bin
program=$(command -v "${0##*/}") || program=$(basename "$0" _ll)
exec env --ignore-signal=HUP,INT,QUIT,USR1,USR2,ALRM,TERM,XCPU "$program" "$@"
