// The packages that the cluster itself runs on. Only an upgrade may replace them. Pure.

/** Regular expressions that match the start of a package name, in the syntax that JavaScript and Python share. */
const patterns = {
  'the kernel':
    'linux-(image|modules|generic|virtual|signed|(nvidia|oem|lowlatency|realtime|system76)(?!.*(headers|tools)))|(intel|amd64)-microcode$',
  // Only a boot shows whether these work.
  'the boot chain':
    'grub2?(-|$)|shim(-|$)|initramfs-tools|dracut|systemd-boot|(cryptsetup-initramfs|klibc-utils|busybox|kmod|lvm2|mdadm|udev|systemd|netplan[.]io|wpasupplicant)$',
  'a driver':
    '(lib)?nvidia-(?!container|cuda-)|libcuda1$|cuda-drivers|firmware-nvidia|amdgpu-dkms|linux-(objects|signatures)-nvidia|xserver-xorg-video-nvidia|system76-driver-nvidia',
  SLURM: 'clusteros-slurm$|slurm(d|ctld|dbd|-wlm|-client)|libslurm|(lib)?munge[0-9]*$|mariadb-server',
  'the storage': 'drbd-utils|nfs-common|nfs-kernel-server',
  Tailscale: 'tailscale$',
  ClusterOS: 'clusteros(-machine|-k3s)?$',
} as const;

export type Part = keyof typeof patterns;
export const guardedPatterns: readonly string[] = Object.values(patterns);

/** The part of the cluster that a package belongs to; undefined for an ordinary package. */
export const partOf = (name: string): Part | undefined =>
  (Object.keys(patterns) as Part[]).find(part => new RegExp(`^(${patterns[part]})`).test(name));
