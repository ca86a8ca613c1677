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

// The names are those of NVIDIA's pyxis. Of two opposites, the later one in this list wins.
enum { image, name, save, writable };
static struct spank_option options[] = {
  {.name = "container-image", .arginfo = "IMAGE", .usage = "run in this image, such as python:3.13, or in this image file"},
  {.name = "container-name", .arginfo = "NAME", .usage = "let later steps of the job use the image under this name"},
  {.name = "container-save", .arginfo = "PATH", .usage = "not supported: use \"apptainer build\""},
  {.name = "container-writable", .usage = "allow small changes to the image, until the task ends"},
  {.name = "container-readonly", .usage = "allow no changes to the image (default)"},
  {.name = "container-mounts", .arginfo = "SRC:DST[:ro][,...]", .usage = "more folders for the container"},
  {.name = "container-workdir", .arginfo = "PATH", .usage = "working folder in the container (default: the image's, or else yours)"},
  {.name = "container-env", .arginfo = "NAME[,...]", .usage = "variables that replace those of the image"},
  {.name = "container-entrypoint", .usage = "run the entrypoint of the image"},
  {.name = "container-entrypoint-log", .usage = "show the output of the entrypoint (default)"},
  {.name = "no-container-entrypoint", .usage = "do not run the entrypoint (default)"},
  {.name = "container-remap-root", .usage = "appear as root in the container"},
  {.name = "no-container-remap-root", .usage = "appear as yourself (default)"},
  {.name = "container-mount-home", .usage = "see your home folder in the container (default)"},
  {.name = "no-container-mount-home", .usage = "do not see your home folder"},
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
  for (int at = 0; at < option_count; at++)
    if (given[at] && !given[image] && !given[name]) fail("the options for a container need --container-image");
  if (given[save]) fail("--container-save is not supported\nhint: create an image with \"apptainer build\"");
  if (given[name] && given[writable])
    fputs("warning: changes to the container do not reach later steps: keep them in a mounted folder\n", stderr);
  if (!given[image]) return 0;
  if (setenv("SLURM_CLUSTEROS_IMAGE", strchr(given[image], '=') + 1, 1)) fail("out of memory");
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
  if (!given[image] && !given[name]) return 0;
  const char *words[option_count + 2] = {CONTAINER_SCRIPT};
  int count = 1;
  for (int at = 0; at < option_count; at++)
    if (given[at]) words[count++] = given[at];
  words[count++] = "--";
  if (spank_prepend_task_argv(spank, count, words)) fail("cannot start the container");
  return 0;
}
