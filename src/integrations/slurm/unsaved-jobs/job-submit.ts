// Generates job_submit.lua, which slurmctld runs for each submission (job_submit/lua). The script records the job's options before the job
// has an ID. An error in the script never causes a job to be rejected, changed or delayed. The script adds one environment variable to each
// job. It also keeps one user from filling the queue, lets a user's only job go first, keeps a job within one site, and warns about mail that nobody would get.
import { oneSite } from '../config/one-site.ts';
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

/** SLURM's own limits for each user need accounting, and none of them counts bytes. */
const fairQueue = `-- The tasks and the bytes of each user in the queue. slurmctld replaces its table of jobs at most once a second,
-- so the submissions in between are added here.
local counted = { sizes = {} }

local function size_of(id)
  local bytes = 0
  for _, name in ipairs({ "script", "environment" }) do
    local file = io.open(string.format("${folders.state}/hash.%d/job.%d/%s", id % 10, id, name))
    if file then
      bytes = bytes + file:seek("end")
      file:close()
    end
  end
  return bytes
end

local function count()
  local fresh = { jobs = slurm.jobs, all = 0, tasks = {}, bytes = {}, sizes = {} }
  fresh.max = tonumber(content("${files.controllerConf}"):lower():match(".*\\nmaxjobcount%s*=%s*(%d+)") or 10000)
  for _, job in pairs(slurm.jobs) do
    local id, user, tasks = job.job_id, job.user_id, math.max(1, job.array_task_cnt or 1)
    fresh.sizes[id] = counted.sizes[id] or size_of(id)
    fresh.all = fresh.all + tasks
    fresh.tasks[user] = (fresh.tasks[user] or 0) + tasks
    fresh.bytes[user] = (fresh.bytes[user] or 0) + fresh.sizes[id]
  end
  counted = fresh
end

-- Such as "1,3,10-20:2%4" (sbatch(1), --array).
local function tasks_in(array)
  if not array then return 1 end
  local tasks = 0
  for range in array:gsub("%%.*", ""):gmatch("[^,]+") do
    local first, last = range:match("(%d+)%-(%d+)")
    tasks = tasks + (first and math.floor(math.abs(last - first) / math.max(1, tonumber(range:match(":(%d+)") or 1))) or 0) + 1
  end
  return tasks
end

-- A user may have three quarters of the places that the others leave, so there is always room for the next one.
local function refusal_of(job)
  local barred = (content("${files.refusedUsers}") or ""):match(string.format("\\n%.0f ([^\\n]*)", job.user_id))
  if barred then return barred end
  if counted.jobs ~= slurm.jobs then count() end
  local user, tasks = job.user_id, tasks_in(job.array_inx)
  local own, bytes = counted.tasks[user] or 0, (counted.bytes[user] or 0) + #(job.script or "")
  local most = math.floor(0.75 * (counted.max - counted.all + own))
  -- SLURM has a better message for an array that is too large by itself.
  if own > 0 and own + tasks > most then
    return string.format("you may have %d jobs in the queue, and have %d: wait until some have ended", most, own)
  end
  if bytes > ${userScriptMibMax} * 2 ^ 20 then
    return "the scripts and environments of your jobs take ${userScriptMibMax} MiB: wait until some have ended, or keep data in files"
  end
  counted.all, counted.tasks[user], counted.bytes[user] = counted.all + tasks, own + tasks, bytes
end
`;

/** The text of job_submit.lua (Lua 5.1). */
export function jobSubmitText(): string {
  return `-- Written by ClusterOS; changes here do not last.
-- slurmctld answers sbatch a few seconds before it saves the job. Until then, only this folder contains the job's options.
local folder = "${folders.requests}"
local slots = ${requestsMax}
-- Do not start at the first slot, so that a restart does not overwrite the latest records first.
local slot = os.time() % slots
-- SLURM 22.05 passes no other options. Options inside the batch script are saved with that script.
local fields = {
${requestFields.map(field => `  "${field}",`).join('\n')}
}

local function random_name()
  local source = assert(io.open("/dev/urandom", "rb"))
  local bytes = source:read(16)
  source:close()
  return (bytes:gsub(".", function(byte) return string.format("%02x", byte:byte()) end))
end

local function text(value)
  if type(value) == "number" then return string.format("%.0f", value) end
  return (tostring(value):gsub("[\\\\\\n]", { ["\\\\"] = "\\\\\\\\", ["\\n"] = "\\\\n" }))
end

local function keep(job)
  -- srun and salloc have no script, so they cannot be resubmitted. Their callers wait and see the error.
  if not job.script or job.script == "" then return end
  local environment = job.environment
  local given = environment["${requestVariable}"]
  environment["${requestVariable}"] = ""
  -- A resubmitted job: restore what sbatch has overwritten. Any user may do this, because it is the job's own environment.
  if given and given:sub(1, ${restoreMark.length}) == ${JSON.stringify(restoreMark)} then
    for name, value in given:gmatch("\\n([%w_]+)=([^\\n]*)") do environment[name] = value end
  end
  local request = random_name()
  local lines = { "request=" .. request }
  for _, field in ipairs(fields) do
    local value = job[field]
    if value ~= nil then lines[#lines + 1] = field .. "=" .. text(value) end
  end
  local arguments = job.argv or {}
  for i = 1, (job.argc or 0) - 1 do lines[#lines + 1] = "argument=" .. text(arguments[i]) end
  local record = table.concat(lines, "\\n")
  if #record > ${requestBytesMax} then return end
  slot = (slot + 1) % slots
  local path = folder .. "/" .. slot
  local file = assert(io.open(path .. ".new", "w"))
  assert(file:write(record, "\\n"))
  assert(file:close())
  assert(os.rename(path .. ".new", path))
  environment["${requestVariable}"] = request
end

local function content(path)
  local file = io.open(path)
  if not file then return end
  local all = file:read("*a")
  file:close()
  return all
end

-- A user's only job outranks fair share. SLURM updates that once a minute, and until then a new user has no share at all.
local function prefer_only_job(job)
  if job.array_inx or (job.min_nodes > 1 and job.min_nodes ~= slurm.NO_VAL) then return end
  -- Without this weight, accounting is off, or the lab has a policy of its own.
  if not content("${files.controllerConf}"):find("\\nPriorityWeightFairshare=${fairShareWeight}\\n", 1, true) then return end
  for _, other in pairs(slurm.jobs) do
    if other.user_id == job.user_id and other.job_state % 256 < 3 then return end
  end
  job.site_factor = ${2 * fairShareWeight}
end

local function warn_about_mail(job)
  if job.mail_type == 0 or job.mail_type == slurm.NO_VAL16 or content("${files.hasWebhook}") or content("/usr/bin/mail") then return end
  if content("${files.controllerConf}"):lower():match(".*\\nmailprog=(%S+)") ~= "${files.mailProgram}" then return end
  slurm.log_user('%s', 'warning: no mail will be sent. For notifications, ask an administrator to run "clusterctl cluster notify set"')
end

${fairQueue}
${oneSite}
function slurm_job_submit(job, partitions, submitter)
  local checked, refusal = pcall(refusal_of, job)
  if not checked then pcall(slurm.log_error, "ClusterOS cannot count the jobs: %s", tostring(refusal))
  elseif refusal then
    slurm.log_user('%s', refusal)
    return slurm.ERROR
  end
  for _, step in ipairs({ prefer_only_job, warn_about_mail, stay_in_site }) do
    local done, why = pcall(step, job, partitions)
    if not done then pcall(slurm.log_error, "ClusterOS cannot check a job submission: %s", tostring(why)) end
  end
  local kept, why = pcall(keep, job)
  if not kept then pcall(slurm.log_error, "ClusterOS cannot record a job submission: %s", tostring(why)) end
  return slurm.SUCCESS
end

function slurm_job_modify(job, record, partitions, submitter)
  return slurm.SUCCESS
end
`;
}
