// Lets "cp -a" copy a project's files to a local disk (docs/decisions/0031). NFS shows the project's default ACL as an attribute that no
// local file system can store, and cp then fails although it has copied the data and the mode. The cp of Debian 13 ignores
// /etc/xattr.conf for this attribute.
#define _GNU_SOURCE
#include <errno.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/xattr.h>
#include <unistd.h>

static int outcome(long result, const char *name) {
  return result != 0 && errno == ENOTSUP && strcmp(name, "system.nfs4_acl") == 0 ? 0 : result;
}

int lsetxattr(const char *path, const char *name, const void *value, size_t size, int flags) {
  return outcome(syscall(SYS_lsetxattr, path, name, value, size, flags), name);
}

int fsetxattr(int descriptor, const char *name, const void *value, size_t size, int flags) {
  return outcome(syscall(SYS_fsetxattr, descriptor, name, value, size, flags), name);
}
