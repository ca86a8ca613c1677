// The problems of apt, of the package list and of upgrades.
import type { Entries } from './entry.ts';

export const packages = {
  'not-installed': { severity: 'error', text: '{cause}' },
  'apt-no-space': { severity: 'error', text: 'the disk is full', fix: 'free some space' },
  'apt-needs-space': {
    severity: 'error',
    text: 'the disk that contains {folder} needs {mib} MiB of free space',
    fix: 'free some space',
  },
  'apt-locked': {
    severity: 'error',
    text: 'another program is using apt or dpkg',
    fix: 'wait for it, or end it',
  },
  'unknown-package': { severity: 'error', text: 'no apt source has a package named {name}' },
  'download-failed': {
    severity: 'error',
    text: 'cannot download {what}',
    fix: 'check the network and the apt sources',
  },
  'package-broken': { severity: 'error', text: 'dpkg failed on {what}', fix: 'see /var/log/apt/term.log' },
  'unmet-dependencies': { severity: 'error', text: 'unmet dependencies: {what}' },
  'apt-failed': { severity: 'error', text: 'apt failed: {line}' },
  'not-allowed': { severity: 'refusal', text: '{objection}' },
  'needs-upgrade': {
    severity: 'refusal',
    text: 'apt would change {part} ({name}), which only "clusterctl upgrade" may do',
  },
  'virtual-package': {
    severity: 'refusal',
    text: '{name} is a virtual package',
    fix: 'name the package that provides it',
  },
  'autoremove-needed': {
    severity: 'error',
    text: 'apt would also change {name}',
    fix: 'run "apt-get autoremove" on this machine',
  },
  'package-record-damaged': {
    severity: 'error',
    text: '{file} is damaged',
    fix: 'delete it, and the packages that it lists will stay installed',
  },
  'support-ended': {
    severity: 'warning',
    text: '{name} {version} on {members} is past its end of support ({day})',
    fix: 'if the cluster comes from "make serve", run "git pull && make serve" there. Then run "clusterctl upgrade"',
    check: 'support',
    state: 'ended',
    subject: '{name}',
  },
  'source-newer': {
    severity: 'warning',
    text: 'Debian has {name} {version}, which is newer than the source of {ours} on {members}',
    fix: 'if the cluster comes from "make serve", run "git pull && make serve" there. Then run "clusterctl upgrade"',
    check: 'sources',
    state: 'outdated',
    subject: '{name}',
  },
  'upgrade-running': { severity: 'progress', text: '{summary}', check: 'upgrade', state: 'running' },
  'upgrade-paused': {
    severity: 'warning',
    text: '{summary}',
    fix: 'run "clusterctl upgrade resume" or "clusterctl upgrade abort"',
    check: 'upgrade',
    state: 'paused',
    isQuiet: true,
  },
  'upgrade-rolling-back': {
    severity: 'error',
    text: '{summary}',
    fix: '{member} rolls itself back within ten minutes. If it stays away, switch it off and on, or remove it',
    check: 'upgrade',
    state: 'failed',
  },
  'upgrade-failed': {
    severity: 'error',
    text: '{summary}',
    fix: 'run "clusterctl logs {member} upgrade". Then run "clusterctl upgrade" for newer versions, "clusterctl upgrade resume" to try these again, or "clusterctl upgrade abort"',
    check: 'upgrade',
    state: 'failed',
  },
  'k3s-upgrade-failed': {
    severity: 'error',
    text: '{summary}',
    fix: 'run "clusterctl logs {member} upgrade". Then run "clusterctl upgrade" for newer versions, "clusterctl upgrade resume" to try these again, or "clusterctl upgrade abort". A Kubernetes server goes back to its old minor release only with the snapshot: see "Upgrade k3s" in kubernetes.md',
    check: 'upgrade',
    state: 'failed',
  },
  'not-downloaded': { severity: 'notice', text: 'cannot download {names}', fix: 'check the apt sources' },
  'release-not-downloaded': {
    severity: 'refusal',
    text: 'cannot download {names}',
    fix: 'check the apt sources, and that "make serve" runs if the cluster comes from it',
  },
  'release-silent': {
    severity: 'notice',
    text: 'the update of {names} {consequence}, because the server of the release does not answer',
    fix: 'is "make serve" running?',
  },
  'no-boot-fallback': {
    severity: 'notice',
    text: 'the boot loader cannot fall back to the old kernel',
    fix: 'stay near the machine, so that you can choose the old kernel if the new one does not boot',
  },
  'k3s-unpackaged': {
    severity: 'notice',
    text: '{path} is not from a package, and is not upgraded',
    fix: 'run "clusterctl k3s enable", then delete that file',
  },
  'sources-differ': {
    severity: 'refusal',
    text: 'the machines would get different versions of {name} ({versions})',
    fix: 'give them the same apt source',
  },
  'other-distribution': {
    severity: 'refusal',
    text: 'its apt sources lead to another release of the distribution',
    fix: 'see "Move to the next release" in software.md',
  },
  'slurm-release-changes': {
    severity: 'refusal',
    text: 'SLURM would change from release {from} to {to}, which cannot be undone',
    fix: 'see "Upgrade by hand" in software.md',
  },
  'k3s-skips-release': {
    severity: 'refusal',
    text: 'k3s must not skip a minor release',
    fix: 'install 1.{minor} before {to}, as in "Upgrade k3s" in kubernetes.md',
  },
  'being-upgraded': { severity: 'refusal', text: 'it is being upgraded', fix: 'wait for its turn to end' },
} as const satisfies Entries;
