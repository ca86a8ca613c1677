#!/bin/sh
# Applies patches to the Debian source of SLURM in the current folder. Fails if one does not apply, unless Debian has its fix.
# The arguments are the patch files. README.md describes their fields.
set -eu

# Without fuzz, a patch never lands in a place that only looks similar.
apply() { patch --strip=1 --fuzz=0 --force --silent --no-backup-if-mismatch --input="$file" "$@"; }
field() { sed -n "s/^$1: //p" "$file"; }

is_new_enough() {
  fixed=$(field Fixed-Upstream)
  version=$(sed -n '1s/.*(\(.*\)).*/\1/p' debian/changelog)
  case $fixed in [0-9]*) dpkg --compare-versions "$version" ge "$fixed" ;; *) false ;; esac
}

is_in_changelog() {
  pattern=$(field Debian-Changelog)
  [ -n "$pattern" ] && tr -s '[:space:]' ' ' <debian/changelog | grep -qiE "$pattern"
}

for file; do
  name=$(basename "$file")
  if apply --dry-run >/dev/null; then
    apply
    echo "applied $name"
  elif apply --dry-run --reverse >/dev/null || is_new_enough || is_in_changelog; then
    echo "skipped $name, because Debian has the fix"
  else
    echo "error: $name no longer applies, and Debian does not seem to have its fix" >&2
    echo 'hint: run "git pull". If that does not help, see "Our patches" in deploy/slurm/README.md' >&2
    exit 1
  fi
done
