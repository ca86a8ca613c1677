#!/bin/sh
# SLURM's MailProg, which runs as the user slurm with the arguments "-s SUBJECT RECIPIENTS". The agent sends the files.
: "${webhook_file:?}" "${mail_folder:?}"
export PATH=/usr/bin:/bin LC_ALL=C
# The subject has the job's name. A line break in it would begin another header, or another user's notification.
subject=$(printf %s "$2" | tr '[:cntrl:]' ' ')

if [ ! -e "$webhook_file" ]; then
  # mail(1) takes "-x" for an option, "|x" for a command, and "/x", "./x" or "+x" for a file.
  case ,$3, in
    *[!A-Za-z0-9_.+@,-]* | *,[!A-Za-z0-9_]*)
      echo "job $SLURM_JOB_ID gets no mail: --mail-user must be addresses, separated by commas" >&2
      exit 1
      ;;
  esac
  IFS=,
  # shellcheck disable=SC2086 # each address is one argument
  exec mail -s "$subject" $3
fi

# shellcheck disable=SC2012
cd "$mail_folder" && [ "$(ls | wc -l)" -lt 1000 ] || exit
printf '%s: %.500s\n' "$SLURM_JOB_USER" "${subject#Slurm }" >new.$$ && mv new.$$ "mail.$(date +%s%N).$$"
