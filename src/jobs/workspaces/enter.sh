#!/bin/bash
# Starts an SSH session of a workspace in its container. File transfers stay outside, because few images have their server.
sftp=/usr/lib/openssh/sftp-server
[ "${SSH_ORIGINAL_COMMAND% }" != $sftp ] || exec $sftp
# shellcheck disable=SC2016
exec "${container:?}" "container-image=${image:?}" "container-workdir=$PWD" -- sh -c 'SHELL=$(command -v bash || command -v sh); exec "$SHELL" ${1:+-c "$1"}' sh "$SSH_ORIGINAL_COMMAND"
