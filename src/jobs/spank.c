// The SPANK plugin that gives srun, sbatch and salloc the option --container-image (spank(8)). It carries the options to the nodes.
// It also notes the folder of a step, keeps a job's request from the jobs that it submits, and lets a job that starts again keep its output.
// It is built without SLURM's headers, once for each release in src/model/containers.ts, which also defines the macros.
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/xattr.h>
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
int spank_context(void);
enum { context_srun = 1, context_allocator = 3 };
int spank_prepend_task_argv(spank_t, int argc, const char *argv[]);
int spank_getenv(spank_t, const char *name, char *value, int size);
int spank_setenv(spank_t, const char *name, const char *value, int overwrite);
int spank_unsetenv(spank_t, const char *name);
int spank_job_control_setenv(spank_t, const char *name, const char *value, int overwrite);

// From src/common/slurm_opt.h. SPANK has no call for SLURM's own options, and only its commands have these.
extern char opt __attribute__((weak));
char *slurm_option_get(void *options, const char *name) __attribute__((weak));
int slurm_option_set(void *options, const char *name, const char *value, _Bool early) __attribute__((weak));
// Only sbatch has this.
extern char sbopt __attribute__((weak));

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

// SLURM describes a job or a step in variables that begin with these texts, and srun takes them as options. A job that is submitted from
// inside would inherit those that it does not set itself, such as --mem beside its own --mem-per-cpu, which srun refuses.
static const char *const described[] = {
  "SLURM_CPU_BIND",   "SLURM_CPUS_PER_",  "SLURM_DISTRIBUTION=", "SLURM_GPU_",       "SLURM_GPUS",
  "SLURM_HET_SIZE=",  "SLURM_JOB_GPUS=",  "SLURM_MEM_BIND",      "SLURM_MEM_PER_",   "SLURM_NPROCS=",
  "SLURM_NTASKS",     "SLURM_OVERCOMMIT=", "SLURM_RESTART_COUNT=", "SLURM_STEP",      "SLURM_THREADS_PER_CORE=",
  "SLURM_TRES_",      "SLURM_PMIX",       "PMIX_",
};

static int is_described(const char *variable) {
  // People set these themselves.
  if (strncmp(variable, "PMIX_MCA_", strlen("PMIX_MCA_")) == 0) return 0;
  for (size_t at = 0; at < sizeof described / sizeof *described; at++)
    if (strncmp(variable, described[at], strlen(described[at])) == 0) return 1;
  return 0;
}

static void forget_outer_job(void) {
  // unsetenv moves the later variables forward.
  size_t count = 0;
  while (environ[count]) count++;
  while (count-- > 0) {
    if (!environ[count] || !is_described(environ[count])) continue;
    char *own_name = strndup(environ[count], strcspn(environ[count], "="));
    if (!own_name) fail("out of memory");
    unsetenv(own_name);
    free(own_name);
  }
}

// For task-prolog.sh. srun sets its option --chdir to the present folder.
static void note_folder(void) {
  char *folder = &opt && slurm_option_get ? slurm_option_get(&opt, "chdir") : NULL;
  if (folder && *folder == '/') setenv(FOLDER_VARIABLE, folder, 1);
  else unsetenv(FOLDER_VARIABLE);
}

// SLURM empties a job's output either at every start or at none. So the job asks for none, and start_outputs does it at the first one.
static void note_open_mode(spank_t spank, int is_left_to_lab) {
  const char *mode = slurm_option_get(&opt, "open-mode");
  if (!mode && !is_left_to_lab && slurm_option_set(&opt, "open-mode", "append", 0)) fail("cannot set --open-mode");
  // Unlike the environment, this outlasts --export-file.
  const char *own_name = &OPEN_MODE_VARIABLE[strlen("SLURM_SPANK_")];
  if (spank_job_control_setenv(spank, own_name, mode ? mode : "default", 1)) fail("cannot note --open-mode");
}

// The extended attribute that names the last job that has started with this output. Some file systems have none.
static const char writer[] = "user.clusteros.job";

static int is_of_other_job(int file, const char *job) {
  char last[32] = "";
  return fgetxattr(file, writer, last, sizeof last - 1) > 0 && strcmp(last, job) != 0;
}

static int has_variable(spank_t spank, const char *variable) {
  char value[32];
  return spank_getenv(spank, variable, value, sizeof value) == 0;
}

// Runs before a batch script, whose standard output and error are its output files.
static void start_outputs(spank_t spank, int is_left_to_lab) {
  char mode[16], job[32];
  if (has_variable(spank, "SLURM_STEP_ID") || spank_getenv(spank, OPEN_MODE_VARIABLE, mode, sizeof mode)) return;
  if (spank_getenv(spank, "SLURM_JOB_ID", job, sizeof job)) fail("the job has no ID");
  int is_default = strcmp(mode, "default") == 0 && !is_left_to_lab;
  int is_restart = has_variable(spank, "SLURM_RESTART_COUNT");
  spank_unsetenv(spank, OPEN_MODE_VARIABLE);
  // srun would take it as an option.
  if (is_default) spank_unsetenv(spank, "SLURM_OPEN_MODE");
  for (int file = STDOUT_FILENO; is_default && file <= STDERR_FILENO; file++) {
    // SLURM also counts an attempt that has ended before it came this far.
    int is_stale = lseek(file, 0, SEEK_END) > 0 && (!is_restart || is_of_other_job(file, job));
    if (is_stale && ftruncate(file, 0)) fail("cannot empty the job's output");
    fsetxattr(file, writer, job, strlen(job), 0);
  }
  // For task-prolog.sh.
  long long output = lseek(STDOUT_FILENO, 0, SEEK_END), error = lseek(STDERR_FILENO, 0, SEEK_END);
  char sizes[48];
  snprintf(sizes, sizeof sizes, "%lld,%lld", output > 0 ? output : 0, error > 0 ? error : 0);
  if (!is_restart && (output > 0 || error > 0)) spank_setenv(spank, "SLURM_CLUSTEROS_EARLIER_BYTES", sizes, 1);
}

// The argument in plugstack.conf, if the lab has set JobFileAppend itself.
static int has_lab_default(int argc, char **argv) { return argc > 0 && strcmp(argv[0], "lab-open-mode") == 0; }

int slurm_spank_init(spank_t spank, int argc, char **argv) {
  if (spank_context() == context_allocator && getenv("SLURM_JOB_ID")) forget_outer_job();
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
  if (spank_context() == context_srun) note_folder();
  if (&sbopt && slurm_option_set) note_open_mode(spank, has_lab_default(argc, argv));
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
  start_outputs(spank, has_lab_default(argc, argv));
  if (!given[image] && !given[name]) return 0;
  const char *words[option_count + 2] = {CONTAINER_SCRIPT};
  int count = 1;
  for (int at = 0; at < option_count; at++)
    if (given[at]) words[count++] = given[at];
  words[count++] = "--";
  if (spank_prepend_task_argv(spank, count, words)) fail("cannot start the container");
  return 0;
}
