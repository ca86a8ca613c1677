// Preloaded into slurmd, and so into slurmstepd. Both write to users' files as root: for sbcast, and for "srun --label --output". ext4 would
// let them use root's reserve, which the agent and slurmctld need when users have filled the disk. With this library, such a write fails
// where the user's own would (docs/decisions/0030-users-and-shared-limits.md). deploy/package/spank.ts defines FIRST_USER_ID.
#define _GNU_SOURCE
#include <errno.h>
#include <stdbool.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <unistd.h>

// glibc's other name for write.
ssize_t __write(int fd, const void *bytes, size_t count);

// The device of a network or memory file system has the major number 0. It has no reserve, and asking it could be slow.
static bool is_on_disk(const struct stat *file) { return (file->st_dev & 0xfff00) != 0; }

static bool needs_reserve(int fd, size_t count) {
  struct stat file;
  struct statfs disk;
  // glibc has had the symbol fstat only since 2.33.
  if (syscall(SYS_fstat, fd, &file) != 0) return false;
  // A pod's termination log belongs to root, and everybody may write it.
  bool may_user_write = file.st_uid >= FIRST_USER_ID || (file.st_mode & (S_IWGRP | S_IWOTH));
  if (!S_ISREG(file.st_mode) || !may_user_write || !is_on_disk(&file)) return false;
  return fstatfs(fd, &disk) == 0 && count > disk.f_bavail * disk.f_bsize;
}

ssize_t write(int fd, const void *bytes, size_t count) {
  if (!needs_reserve(fd, count)) return __write(fd, bytes, count);
  errno = ENOSPC;
  return -1;
}
