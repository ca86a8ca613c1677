// A PAM module that gives an SSH session the /tmp and /dev/shm of the job that adopt.sh has just moved it into. A script cannot do this,
// because a process can only change its own namespace (setns(2)). deploy/package/spank.ts defines NAMESPACES.
#define _GNU_SOURCE
#include <fcntl.h>
#include <glob.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

// From security/_pam_types.h.
enum { pam_success = 0, pam_session_error = 14, pam_ignore = 25 };
int pam_putenv(void *pam, const char *assignment);

// Returns 0 if this process is not in the extern step of a job.
static unsigned long own_job(void) {
  static const char before[] = "slurmstepd.scope/job_", after[] = "/step_extern/";
  char groups[4096] = "";
  FILE *file = fopen("/proc/self/cgroup", "re");
  if (!file) return 0;
  fread(groups, 1, sizeof groups - 1, file);
  fclose(file);
  char *place = strstr(groups, before);
  if (!place) return 0;
  unsigned long job = 0;
  // strtoul would need a recent C library.
  for (place += strlen(before); *place >= '0' && *place <= '9'; place++) job = 10 * job + (*place - '0');
  return strncmp(place, after, strlen(after)) == 0 ? job : 0;
}

// Returns a descriptor, or -1. Some builds of SLURM have a folder for the node.
static int open_namespace(unsigned long job) {
  char pattern[256];
  glob_t found;
  snprintf(pattern, sizeof pattern, NAMESPACES "/{,*/}%lu/.ns", job);
  if (glob(pattern, GLOB_BRACE, NULL, &found) != 0) return -1;
  int descriptor = open(found.gl_pathv[0], O_RDONLY | O_CLOEXEC);
  globfree(&found);
  return descriptor;
}

int pam_sm_open_session(void *pam, int flags, int argc, const char **argv) {
  unsigned long job = own_job();
  if (job == 0) return pam_ignore;
  int descriptor = open_namespace(job);
  if (descriptor < 0) return pam_session_error;
  int result = setns(descriptor, CLONE_NEWNS);
  close(descriptor);
  if (result != 0) return pam_session_error;
  char assignment[64];
  snprintf(assignment, sizeof assignment, "SLURM_JOB_ID=%lu", job);
  pam_putenv(pam, assignment);
  pam_putenv(pam, "SLURM_TMPDIR=/tmp");
  return pam_success;
}

int pam_sm_close_session(void *pam, int flags, int argc, const char **argv) { return pam_ignore; }
