// Generates job_submit.lua, which slurmctld runs for each submission (job_submit/lua). The script records the job's options before the job
// has an ID. An error in the script never causes a job to be rejected, changed or delayed. The script adds one environment variable to each
// job. It also keeps one user from filling the queue, lets a user's only job go first, keeps a job within one site, and warns about mail or output that nobody would get.
import { readScript } from '../../../host/scripts.ts';
import { anySite } from '../config/node-resources.ts';
import { fairShareWeight, requestBytesMax, requestsMax, userScriptMibMax } from '../limits.ts';
import { files, folders } from '../names.ts';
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

const script = readScript(new URL('./job-submit.lua', import.meta.url));

const config = {
  requests: folders.requests,
  state: folders.state,
  controller_conf: files.controllerConf,
  has_webhook: files.hasWebhook,
  mail_program: files.mailProgram,
  namespace_conf: files.namespaceConf,
  refused_users: files.refusedUsers,
  sites: files.sites,
  any_site: anySite,
  slots: requestsMax,
  // SLURM 22.05 passes no other options. Options inside the batch script are saved with that script.
  fields: requestFields,
  request_variable: requestVariable,
  request_bytes_max: requestBytesMax,
  restore_mark: restoreMark,
  fair_share_weight: fairShareWeight,
  script_mib_max: userScriptMibMax,
};

/** The text of job_submit.lua. */
export function jobSubmitText(): string {
  // For these values, JSON and Lua differ only in the brackets of a list.
  const lines = Object.entries(config).map(
    ([name, value]) => `  ${name} = ${JSON.stringify(value).replace(/^\[(.*)\]$/, '{ $1 }')},\n`,
  );
  return `-- Written by ClusterOS; changes here do not last.\nlocal config = {\n${lines.join('')}}\n${script}`;
}
