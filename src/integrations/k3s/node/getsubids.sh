#!/bin/sh
# Stands in for getsubids(1), which the kubelet asks for the IDs of pods in user namespaces. The real one comes with newuidmap, which is
# setuid root, and Ubuntu 22.04 lacks it.
echo "0: kubelet ${first:?} ${count:?}"
