#!/bin/sh
# Formats the disk $1 with the UUID $2, and moves the copy there. $3 is "force" or "wait". The new line in /etc/fstab completes the move.
# If the script ends before that, the old copy stays in use, and the script can run again.
: "${place:?}" "${copy_folder:?}" "${work:?}" "${copying_file:?}" "${asking_file:?}" "${unfinished_label:?}" "${finished_label:?}"
set -e
disk=$1 uuid=$2
# shellcheck disable=SC2174
mkdir -p -m 700 "$work" "$work"/new "$place"
echo "formatting $disk"
mkfs.ext4 -q -F -m 0 -L "$unfinished_label" -U "$uuid" "$disk"
mount "$disk" "$work"/new
chmod 700 "$work"/new
if [ -d "$copy_folder" ]; then
  # Most files are copied while the copy is in use. rsync keeps GlusterFS's hard links and extended attributes.
  copy() { rsync --archive --hard-links --acls --xattrs --sparse --numeric-ids --delete "$place"/ "$work"/new/; }
  if command -v rsync >/dev/null; then
    echo "copying the files"
    # Files change meanwhile, so errors are normal. The second run must succeed.
    copy || true
  else
    copy() { cp --archive "$place"/. "$work"/new/; }
  fi
  # That may have taken hours, so ask again whether the cluster can spare this copy.
  echo "waiting until the cluster can spare this copy"
  if [ "$3" = force ]; then : >"$copying_file"; else : >"$asking_file"; fi
  # shellcheck disable=SC2016
  timeout 1d sh -c 'until [ -e "$0" ]; do sleep 1; done' "$copying_file"
  echo "copying the files, with this copy offline"
  systemctl stop glusterd
  copy
else
  cp --archive "$place"/. "$work"/new/
fi
umount "$work"/new
e2label "$disk" "$finished_label"
cp --archive /etc/fstab /etc/fstab.before-clusteros 2>/dev/null || : >/etc/fstab.before-clusteros
{ cat /etc/fstab.before-clusteros; echo; echo "UUID=$uuid $place ext4 nofail,nosuid,nodev,x-systemd.before=glusterd.service 0 2"; } >/etc/fstab.new
sync /etc/fstab.new
mv /etc/fstab.new /etc/fstab
sync /etc
mv --no-target-directory "$place" "$place".old
mkdir -m 700 "$place"
mount "$disk" "$place"
systemctl daemon-reload
rm -f "$copying_file"
echo "deleting the old copy"
rm -rf --one-file-system "$place".old
echo "done"
