// The seccomp profile of people's pods that may run as root (OCI runtime specification, config-linux.md). Root in a pod is the machine's
// root. A login can enter each process with its own UID through /proc, and hand it the machine's root folder over a socket. So these pods
// must never have a person's UID. Pure.
import type { IdBlock } from '../../../model/namespaces.ts';

const cloneNewUser = 0x10000000;
const enosys = 38;

/** What containerd's default profile forbids, although it needs no capability. A profile cannot extend that one. */
const forbidden =
  `add_key bpf io_uring_enter io_uring_register io_uring_setup kcmp keyctl lookup_dcookie open_by_handle_at perf_event_open
  pidfd_getfd quotactl quotactl_fd request_key setns sysfs syslog uselib userfaultfd ustat`.split(/\s+/);

/** Refuses these system calls if the bits `mask` of their first argument equal `value`. */
const refusal = (names: readonly string[], mask: number, value: number) => ({
  names,
  action: 'SCMP_ACT_ERRNO',
  args: [{ index: 0, op: 'SCMP_CMP_MASKED_EQ', value: mask, valueTwo: value }],
});

/** Lists no architecture, so that only the machine's own system calls work. */
export const seccompProfile = (loginIds: readonly IdBlock[]): string =>
  JSON.stringify({
    defaultAction: 'SCMP_ACT_ALLOW',
    syscalls: [
      { names: forbidden, action: 'SCMP_ACT_ERRNO' },
      // A user namespace would give a person's UID another number. The flags of clone3 cannot be filtered, and libc falls back to clone.
      refusal(['clone', 'unshare'], cloneNewUser, cloneNewUser),
      { names: ['clone3'], action: 'SCMP_ACT_ERRNO', errnoRet: enosys },
      // /proc needs the real UID too, which only these calls set. The kernel ignores the upper half of the argument.
      ...loginIds.map(({ first, count }) =>
        refusal(['setuid', 'setreuid', 'setresuid'], 2 ** 32 - count, first),
      ),
    ],
  });
