// The part of the SPANK plugin (src/jobs/spank.c) that notes the start of each batch script, before the script runs. starts.ts reads the
// notes and explains them. The Prolog cannot do this, because SLURM does not tell it which task of an array it runs for.
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

// From slurm/spank.h and slurm/slurm.h.
typedef struct spank_handle *spank_t;
int spank_get_item(spank_t, int item, ...);
void slurm_info(const char *format, ...);
enum { item_uid = 0, item_id = 2, item_step = 3, item_array = 30, item_task = 31 };
static const uint32_t batch_step = 0xfffffffb, no_task = 0xfffffffe;

enum { note_bytes = 128, poll_ms = 10 };

// The start by the controller's clock, as prolog.sh has noted it. With a lab's own Prolog, this machine's clock has to do.
static unsigned long start_of(uint32_t id) {
  char path[128], text[64] = "", *rest;
  snprintf(path, sizeof path, PROLOGS "/%u", id % PROLOGS_KEPT);
  int file = open(path, O_RDONLY | O_CLOEXEC);
  if (file < 0) return time(NULL);
  read(file, text, sizeof text - 1);
  close(file);
  return strtol(text, &rest, 10) == id ? strtol(rest, NULL, 10) : time(NULL);
}

// Writing into a ring needs no lock and no cleaning.
static int save(uint32_t id, const char *note) {
  char line[note_bytes + 1];
  snprintf(line, sizeof line, "%-*s\n", note_bytes - 1, note);
  int file = open(RING, O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
  if (file < 0) return -1;
  int is_saved = pwrite(file, line, note_bytes, id % NOTES_KEPT * note_bytes) == note_bytes && fdatasync(file) == 0;
  close(file);
  return is_saved ? 0 : -1;
}

static int create(const char *path) {
  int file = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  return file < 0 ? -1 : close(file);
}

// The controller's machine cannot be asked when it has failed. The agent deletes the first file once a standby has the second.
static int tell_standby(const char *note) {
  if (access(HAS_STANDBY, F_OK) != 0) return 0;
  char awaited[256], copied[256];
  snprintf(awaited, sizeof awaited, UNCOPIED "/%s", note);
  snprintf(copied, sizeof copied, COPIED "/%s", note);
  if (create(awaited) == 0 && create(copied) == 0)
    for (int waited = 0; waited < COPY_WAIT_MS; waited += poll_ms) {
      if (access(awaited, F_OK) != 0) return 0;
      usleep(poll_ms * 1000);
    }
  unlink(awaited);
  return -1;
}

// Runs as root, while the task waits for its signal to start. A full disk or a slow standby must not stop the jobs.
int slurm_spank_task_post_fork(spank_t spank, int argc, char **argv) {
  uint32_t step = 0, id = 0, array = 0, task = no_task;
  uid_t uid = 0;
  spank_get_item(spank, item_step, &step);
  if (step != batch_step) return 0;
  spank_get_item(spank, item_uid, &uid);
  spank_get_item(spank, item_id, &id);
  spank_get_item(spank, item_array, &array);
  spank_get_item(spank, item_task, &task);
  char job[24], note[note_bytes];
  if (task == no_task) snprintf(job, sizeof job, "%u", id);
  else snprintf(job, sizeof job, "%u_%u", array, task);
  snprintf(note, sizeof note, "%lu,%s,%u,%u,%.63s", start_of(id), job, id, uid, getenv("SLURMD_NODENAME") ?: "");
  // An error would also be written into the job's output.
  if (save(id, note) != 0) slurm_info("cannot note the start of job %s in " RING, job);
  if (tell_standby(note) != 0) slurm_info("no standby has heard that job %s starts", job);
  return 0;
}
