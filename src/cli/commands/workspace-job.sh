#!/bin/bash
# The job of "clusterctl workspace". It runs sshd as the user, so sshd cannot admit anybody else, and all sessions stay within the job.
# The job puts its port into its comment, or "error: " and a reason. It expects its host key in WORKSPACE_KEY.
: "${image?}"
say() {
  for delay in 1 2 4 8 16 32 64; do scontrol update "JobId=$SLURM_JOB_ID" "Comment=$1" && return; sleep $delay; done
  exit 1
}
fail() { say "error: $1"; exit 1; }
[ -x /usr/sbin/sshd ] || fail 'sshd is missing: ask an administrator to run "clusterctl package add openssh-server"'
work=$(mktemp -d) || fail 'the disk is full'
# Editors leave daemons behind, which SLURM does not find on a machine without cgroups.
trap 'grep -lszx "CLUSTEROS_WORKSPACE=$SLURM_JOB_ID" /proc/[0-9]*/environ | cut -d/ -f3 | xargs -r kill -KILL; rm -rf "$work"' EXIT
trap exit TERM
(umask 077; echo "$WORKSPACE_KEY" >"$work/key")
unset WORKSPACE_KEY
if [ -n "$image" ]; then
  say "pulling $image"
  "${container:?}" "container-image=$image" -- true 2>"$work/errors" || fail "$(sed -n 's/^\(error\|hint\|FATAL\): *//p' "$work/errors" | paste -sd ' ')"
  printf '%s' "${enter:?}" >"$work/enter"
  chmod +x "$work/enter"
fi
{
  cat <<END
HostKey "$work/key"
PidFile "$work/pid"
AllowUsers $(id -un)
AuthenticationMethods publickey
AuthorizedKeysFile .ssh/authorized_keys /etc/ssh/clusteros/%u
AcceptEnv LANG LC_*
Subsystem sftp /usr/lib/openssh/sftp-server
END
  [ -z "$image" ] || echo "ForceCommand $work/enter"
  # sshd starts each session with an empty environment. SLURM's variables stay out, because new jobs would take them as options.
  printf 'SetEnv CLUSTEROS_WORKSPACE=%s' "$SLURM_JOB_ID"
  env -0 | grep -zE '^((SLURM_CLUSTEROS|APPTAINER|CUDA|ROCR|GPU|ZE|NCCL|GLOO|TP|UCX|OMPI)_|(TMPDIR|CLUSTEROS_INTERFACE)=)' |
    sed -z 's/[\\"]/\\&/g; s/.*/ "&"/' | tr -d '\0\n'
  echo
} >"$work/config"
for _ in {1..10}; do
  port=$((20000 + RANDOM % 4000))
  # Keeps only the start of the log, which says why sshd did not start.
  /usr/sbin/sshd -D -e -f "$work/config" -o "ListenAddress=$SLURMD_NODENAME:$port" 2> >(head -n 1 >"$work/log"; cat >/dev/null) &
  while kill -0 $! && [ ! -s "$work/pid" ]; do sleep 0.1; done
  [ ! -s "$work/pid" ] || { say $port; wait $!; exit; }
done
fail "$(tr -d '\r' <"$work/log")"
