// Generates job_submit.lua, which slurmctld runs for each submission (job_submit/lua), from the scripts in this folder. An error in one of
// them never causes a job to be rejected or delayed.
import { readScript } from '../../../host/scripts.ts';
import { folderVariable, openModeVariable } from '../../../model/containers.ts';
import { homesFolder, sharedFolder } from '../../../model/folders.ts';
import { background } from '../../../model/slurm.ts';
import { anySite } from '../config/node-resources.ts';
import { accountingLines } from '../config/slurm-conf.ts';
import { arraySizeMax, fairShareWeight, requestBytesMax, requestsMax, userMibMax } from '../limits.ts';
import { files, folders, gpuLicense, newcomerPrefix } from '../names.ts';
import { requestFields } from './job-request.ts';

/**
 * The environment variable that holds the name of the job's submission record. Record names are random, so that users cannot point their
 * jobs at another user's record.
 */
export const requestVariable = 'CLUSTEROS_REQUEST';
/**
 * In a resubmitted job, `requestVariable` contains this text, followed by the original values of the variables that sbatch has overwritten.
 */
export const restoreMark = 'restore\n';

/** Each returns a table. A later one can use the earlier ones by these names. */
const modules = {
  common: readScript(new URL('./common.lua', import.meta.url)),
  files: readScript(new URL('./files.lua', import.meta.url)),
  advice: readScript(new URL('./advice.lua', import.meta.url)),
  defaults: readScript(new URL('./defaults.lua', import.meta.url)),
  one_site: readScript(new URL('./one-site.lua', import.meta.url)),
};
const script = readScript(new URL('./job-submit.lua', import.meta.url));

const each = (fields: string, bytes: number) => fields.split(/\s+/).map(field => [field, bytes] as const);

/**
 * The longest text in each field. These are SLURM's own limits (_test_job_desc_fields in job_mgr.c), and similar ones for the fields that
 * it stores without any.
 */
export const textBytesMax = Object.fromEntries([
  ...each(
    `account acctg_freq alloc_node batch_features clusters comment cpus_per_tres extra features gres licenses mail_user mcs_label mem_per_tres
    name network partition prefer qos req_context reservation tres_bind tres_freq tres_per_job tres_per_node tres_per_socket tres_per_task wckey`,
    1024,
  ),
  ...each('array_inx container exc_nodes req_nodes std_err std_in std_out work_dir', 4096),
  ...each('burst_buffer', 8192),
  ...each('dependency', 131_072),
]);

const config = {
  requests: folders.requests,
  state: folders.state,
  controller_conf: files.controllerConf,
  has_webhook: files.hasWebhook,
  mail_program: files.mailProgram,
  namespace_conf: files.namespaceConf,
  refused_users: files.refusedUsers,
  node_table: files.nodeTable,
  shared_folders: files.sharedFolders,
  shared_folder: sharedFolder,
  homes_folder: homesFolder,
  user_caps: files.userCaps,
  qos_names: files.qosNames,
  background,
  gpu_license: gpuLicense,
  folder_variable: folderVariable,
  open_mode_variable: openModeVariable,
  // Scripts load their modules early.
  script_start_bytes: 16_384,
  any_site: anySite,
  slots: requestsMax,
  // SLURM 22.05 passes no other options. Options inside the batch script are saved with that script.
  fields: requestFields,
  request_variable: requestVariable,
  request_bytes_max: requestBytesMax,
  restore_mark: restoreMark,
  fair_share_weight: fairShareWeight,
  user_mib_max: userMibMax,
  text_bytes_max: textBytesMax,
  // A command line of 1 MiB, which is SLURM's limit, holds no more file names.
  arguments_max: 100_000,
  array_size_max: arraySizeMax,
  // sbatch sets about thirty.
  restored_variables_max: 128,
  // The agent adds no users to a slurmdbd of the lab.
  own_accounting: accountingLines('127.0.0.1'),
  lab_associations: files.labAssociations,
  newcomer_prefix: `${folders.mail}/${newcomerPrefix}`,
  // EAGAIN, after which sbatch, srun and salloc try again for two minutes.
  try_again: 11,
};

/** For these texts and numbers, Lua has the syntax of JSON. */
function luaOf(value: string | number | object): string {
  if (typeof value !== 'object') return JSON.stringify(value);
  const items = Array.isArray(value)
    ? value.map(luaOf)
    : Object.entries(value).map(([name, item]) => `${name} = ${luaOf(item)}`);
  return `{ ${items.join(', ')} }`;
}

/** The text of job_submit.lua. */
export function jobSubmitText(): string {
  const lines = Object.entries(config).map(([name, value]) => `  ${name} = ${luaOf(value)},\n`);
  const loaded = Object.entries(modules).map(
    ([name, text]) => `local ${name} = (function()\n${text}end)()\n`,
  );
  return `-- Written by ClusterOS; changes here do not last.\nlocal config = {\n${lines.join('')}}\n${loaded.join('')}${script}`;
}
