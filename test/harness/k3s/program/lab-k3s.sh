#!/bin/bash
# The program `k3s` on a lab host. Starts the real k3s like the launcher of a release, but with simulated containers (simulated_node.go).
set -eu
here=$(dirname "$(readlink -f "$0")")
bin=$here/../bin
case ${1:-} in
  server | agent)
    # k3s does not start without these control groups, which lab hosts do not have. Empty folders are enough.
    mkdir -p /sys/fs/cgroup/memory /sys/fs/cgroup/cpuset
    export K3S_SIMULATED_NODE=1 PATH="$PATH:$here/plugins"
    # The simulated containers write files to /tmp, which all lab hosts share. So mount a separate /tmp for this k3s.
    # shellcheck disable=SC2016 # the inner shell expands them
    exec unshare --mount bash -c 'mount -t tmpfs none /tmp && exec -a k3s "$0" "$@"' "$bin/k3s-$1" "$@"
    ;;
  token | etcd-snapshot | secrets-encrypt | certificate) exec -a k3s "$bin/k3s-$1" "$@" ;;
  kubectl | crictl | ctr) exec "$bin/$1" "${@:2}" ;;
  *) exec -a k3s "$bin/k3s" "$@" ;;
esac
