#!/bin/bash
# Follows common.sh in the job of an editor. It runs sshd as the user, so sshd cannot admit anybody else, and all sessions stay within the
# job. It expects its host key in WORKSPACE_KEY.
: "${work:?}" "${image?}"
[ -x /usr/sbin/sshd ] || fail 'sshd is missing: ask an administrator to run "clusterctl package add openssh-server"'
(umask 077; echo "$WORKSPACE_KEY" >"$work/key")
unset WORKSPACE_KEY
if [ -n "$image" ]; then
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
