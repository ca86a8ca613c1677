#!/bin/sh
# SLURM's MailProg, which runs as the user slurm with the arguments of mail(1). The agent sends the files.
: "${webhook_file:?}" "${mail_folder:?}"
export PATH=/usr/bin:/bin
[ -e "$webhook_file" ] || exec mail "$@"
# shellcheck disable=SC2012
cd "$mail_folder" && [ "$(ls | wc -l)" -lt 1000 ] || exit
printf '%s: %.500s\n' "$SLURM_JOB_USER" "${2#Slurm }" >new.$$ && mv new.$$ "mail.$(date +%s%N).$$"
