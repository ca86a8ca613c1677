#!/bin/sh
# The cp of jobs while the shared folders are on NFS. It is the machine's own, with the library from skip-nfs-acl.c.
LD_PRELOAD=${library:?}${LD_PRELOAD:+:$LD_PRELOAD} exec /bin/cp "$@"
