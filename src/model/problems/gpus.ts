// The problems of GPUs. Those of one card continue its name.
import type { Entries } from './entry.ts';

export const gpus = {
  'gpus-broken': { severity: 'warning', text: '{cause}' },
  'gpus-lost': {
    severity: 'warning',
    text: 'the machine has {count:#GPU} instead of {former}',
    fix: 'check the cards, or accept the new number with "clusterctl gpu accept {member}"',
  },
  'gpu-integrated': {
    severity: 'notice',
    text: 'built into the processor',
    fix: 'to offer it, run "clusterctl member share set --integrated-gpus"',
  },
  'mig-on': {
    severity: 'warning',
    text: 'MIG is on',
    fix: 'turn it off with "nvidia-smi -mig 0", or write your own gres.conf',
  },
  'amdgpu-missing': {
    severity: 'warning',
    text: 'amdgpu is not running',
    fix: 'run "clusterctl gpu enable" for its firmware, then "clusterctl member reboot"',
  },
  'driver-missing': { severity: 'warning', text: 'it has no driver', fix: 'run "clusterctl gpu enable"' },
  'driver-hangs': {
    severity: 'warning',
    text: 'nvidia-smi hangs, so the driver has crashed',
    fix: 'reboot with "clusterctl member reboot"',
  },
  'driver-mismatch': {
    severity: 'warning',
    text: 'driver/library version mismatch after an update',
    fix: 'reboot with "clusterctl member reboot"',
  },
  'driver-fails': {
    severity: 'warning',
    text: 'nvidia-smi failed ({output})',
    fix: 'reboot with "clusterctl member reboot"',
  },
  'driver-not-loaded': {
    severity: 'warning',
    text: 'its driver is not loaded',
    fix: 'reboot with "clusterctl member reboot". If that does not help, run "dkms status"',
  },
  'driver-unsigned': {
    severity: 'warning',
    text: 'Secure Boot rejects the driver until you enrol its key',
    fix: 'at the machine, run "mokutil --import {key}", choose a password, reboot, and select "Enroll MOK"',
  },
  'device-file-missing': {
    severity: 'warning',
    text: 'its device file is missing',
    fix: 'check that nvidia-modprobe is installed',
  },
  'gpu-fell-off': {
    severity: 'warning',
    text: 'it does not respond, and may have fallen off the bus',
    fix: 'check its power and cooling, then reboot with "clusterctl member reboot"',
  },
  'gpu-xid': {
    severity: 'warning',
    text: 'Xid {xid} ({meaning})',
    fix: 'reboot with "clusterctl member reboot"',
  },
  'nvidia-key-missing': {
    severity: 'notice',
    text: "the key of NVIDIA's repository is missing",
    fix: 'run "clusterctl gpu enable" again',
  },
  'blackwell-needs-open': {
    severity: 'notice',
    text: "NVIDIA's closed driver, which cannot run the Blackwell card",
    fix: 'drain the machine, and purge {driver}',
  },
  'blackwell-needs-release': {
    severity: 'notice',
    text: "NVIDIA's closed driver, which cannot run the Blackwell card",
    fix: 'move to the next release',
  },
  'gpus-lost-in-upgrade': {
    severity: 'refusal',
    text: 'only {count} of {former} GPUs work',
    fix: 'run "clusterctl gpu list"',
  },
} as const satisfies Entries;
