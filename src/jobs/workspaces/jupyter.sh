#!/bin/bash
# Follows common.sh in the job of a notebook: finds or gets JupyterLab, and runs jupyter.py with it. SLURM shows a job's script only to its
# owner, so that is where the secrets are. They must never become an argument of a program.
: "${work:?}" "${image?}" "${launcher:?}" "${secret_path:?}" "${token:?}" "${first_port:?}" "${last_port:?}"
printf '%s' "$launcher" >"$work/launcher.py"
read -r address _ < <(getent ahosts "$SLURMD_NODENAME") || fail "$SLURMD_NODENAME does not know its own address"
printf '{"address": "%s", "ports": [%s, %s], "path": "%s", "token": "%s"}' \
  "$address" "$first_port" "$last_port" "$secret_path" "$token" >"$work/settings.json"

has_jupyter() { "$@" "$work/launcher.py" --check 2>/dev/null; }
# The folder's own environment comes before one that was active at the submission.
for environment in "$PWD/.venv" "$PWD/venv" "$VIRTUAL_ENV" "$CONDA_PREFIX" ''; do
  [ -z "$environment" ] || [ ! -x "$environment/bin/python" ] || break
done
python=(python3)
if [ -n "$image" ]; then
  python=("${container:?}" "container-image=$image" "container-workdir=$PWD" -- python3)
elif [ -n "$environment" ]; then
  python=("$environment/bin/python")
  PATH=$environment/bin:$PATH
  [ ! -e "$environment/pyvenv.cfg" ] || export VIRTUAL_ENV=$environment
fi
is_unsynced_project() { [ -e uv.lock ] && [ ! -e .venv ]; }

if [ -n "$image" ]; then
  has_jupyter "${python[@]}" || fail "the image $image has no JupyterLab 4: use one that has, or start without --image"
elif is_unsynced_project || ! has_jupyter "${python[@]}"; then
  PATH=$PATH:~/.local/bin
  command -v uv >/dev/null || fail 'found neither JupyterLab 4 nor uv: ask an administrator to run "clusterctl package add clusteros-uv"'
  say 'getting JupyterLab with uv, which can take minutes the first time'
  # uv puts Jupyter on top of the environment. It changes only a project that it already manages.
  base=(--no-project ${environment:+--python "${python[0]}"})
  [ ! -e uv.lock ] || base=()
  python=(uv run --quiet "${base[@]}" --with 'jupyterlab>=4' python)
fi

# Keeps only the end of the log, which says why Jupyter did not start.
mkfifo "$work/output"
tail -c 300 "$work/output" >"$work/log" &
log_keeper=$!
CLUSTEROS_WORKSPACE=$SLURM_JOB_ID "${python[@]}" "$work/launcher.py" &>"$work/output" &
jupyter=$!
while kill -0 $jupyter && [ ! -s "$work/port" ]; do sleep 0.2; done
if [ ! -s "$work/port" ]; then
  timeout 5 tail --pid=$log_keeper -f /dev/null
  # The log may begin in the middle of a secret.
  fail "Jupyter did not start: $(tr -s '[:space:]' ' ' <"$work/log" | sed -E 's/[0-9a-f]{8,}/.../g')"
fi
say "$(<"$work/port")"
wait $jupyter || fail "Jupyter has ended with the exit code $?"
