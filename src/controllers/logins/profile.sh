#!/bin/sh
# Debian 13 keeps /tmp in memory, where pip's downloads would use up the share of logins. Jobs do not inherit this value.
if [ -z "$TMPDIR$SLURM_JOB_ID" ] && [ -n "$USER" ] && [ "$USER" != root ] && [ -e "${clusteros_ready:?}" ] && [ -O "${clusteros_scratch:?}/$USER" ] &&
  mkdir -p "$clusteros_scratch/$USER/${clusteros_tmp:?}" 2>/dev/null; then
  export TMPDIR="$clusteros_scratch/$USER/$clusteros_tmp"
fi
# Lmod's own profile comes later, and adds its folders. Nothing here looks at the shared folders, which may hang.
case :${MODULEPATH:-}: in
  *:"${clusteros_modules:?}":*) ;;
  *) export MODULEPATH="${MODULEPATH:+$MODULEPATH:}$clusteros_modules" ;;
esac
unset clusteros_scratch clusteros_ready clusteros_tmp clusteros_modules
