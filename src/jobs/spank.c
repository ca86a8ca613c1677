// The SPANK plugin that gives srun, sbatch and salloc the option --container-image (spank(8)). It only carries the options to the nodes.
// It is built without SLURM's headers, once for each release in src/model/containers.ts, which also defines the macros.
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

// From slurm/spank.h.
typedef struct spank_handle *spank_t;
struct spank_option {
  const char *name, *arginfo, *usage;
  int has_arg, val;
  int (*callback)(int val, const char *value, int remote);
};
int spank_option_register(spank_t, struct spank_option *);
int spank_remote(spank_t);
int spank_prepend_task_argv(spank_t, int argc, const char *argv[]);

const char plugin_name[] = "clusteros";
const char plugin_type[] = "spank";
const unsigned int plugin_version = SLURM_RELEASE;
const unsigned int spank_plugin_version = 1;

// The names are those of NVIDIA's pyxis. The image comes first.
static struct spank_option options[] = {
  {.name = "container-image", .arginfo = "IMAGE", .usage = "run in this image, such as python:3.13, or in this image file"},
  {.name = "container-mounts", .arginfo = "SRC:DST[:ro][,...]", .usage = "more folders for the container"},
  {.name = "container-workdir", .arginfo = "PATH", .usage = "working folder in the container"},
  {.name = "container-env", .arginfo = "NAME[,...]", .usage = "variables that replace those of the image"},
  {.name = "container-entrypoint", .usage = "run the entrypoint of the image"},
  {.name = "container-remap-root", .usage = "appear as root in the container"},
  {.name = "container-writable", .usage = "allow small changes to the image, until the task ends"},
};
enum { option_count = sizeof options / sizeof *options };
// Each option that was given, as NAME=VALUE.
static char *given[option_count];

// SLURM would go on after an error of an optional plugin, and run the job outside of the container.
static _Noreturn void fail(const char *message) {
  if (message) fprintf(stderr, "error: %s\n", message);
  _exit(1);
}

static int remember(int at, const char *value, int remote) {
  free(given[at]);
  if (asprintf(&given[at], "%s=%s", options[at].name, value ? value : "") < 0) fail("out of memory");
  return 0;
}

int slurm_spank_init(spank_t spank, int argc, char **argv) {
  for (int at = 0; at < option_count; at++) {
    options[at].has_arg = options[at].arginfo != NULL;
    options[at].val = at;
    options[at].callback = remember;
    spank_option_register(spank, &options[at]);
  }
  return 0;
}

// Finds the digest at the submission, so that a wrong name fails at once, and all tasks get the same image. SLURM passes on the variables
// that start with SLURM_ even with --export=NONE.
int slurm_spank_init_post_opt(spank_t spank, int argc, char **argv) {
  if (spank_remote(spank)) return 0;
  for (int at = 1; at < option_count; at++)
    if (given[at] && !given[0]) fail("the options for a container need --container-image");
  if (!given[0]) return 0;
  if (setenv("SLURM_CLUSTEROS_IMAGE", strchr(given[0], '=') + 1, 1)) fail("out of memory");
  FILE *output = popen("exec " RESOLVE_SCRIPT " \"$SLURM_CLUSTEROS_IMAGE\"", "r");
  char pinned[4096] = "";
  if (!output) fail("cannot start " RESOLVE_SCRIPT);
  fread(pinned, 1, sizeof pinned - 1, output);
  // The program has said why.
  if (pclose(output) != 0 || setenv("SLURM_CLUSTEROS_PINNED", pinned, 1)) fail(NULL);
  return 0;
}

// Runs as the user, just before the task.
int slurm_spank_task_init(spank_t spank, int argc, char **argv) {
  if (!given[0]) return 0;
  const char *words[option_count + 2] = {CONTAINER_SCRIPT};
  int count = 1;
  for (int at = 0; at < option_count; at++)
    if (given[at]) words[count++] = given[at];
  words[count++] = "--";
  if (spank_prepend_task_argv(spank, count, words)) fail("cannot start the container");
  return 0;
}
