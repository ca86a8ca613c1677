-- luacheck: read globals config slurm common files defaults advice one_site, globals slurm_job_submit slurm_job_modify, max line length 160
-- slurmctld runs this Lua 5.1 script for each submission. job-submit.ts puts the table `config` and the other files of this folder before it.
-- It runs inside slurmctld's lock. So no pattern and no loop may see a user's text before `oversized` has passed it.
local content, has_own_accounting, setting = common.content, common.has_own_accounting, common.setting

-- slurmctld answers sbatch a few seconds before it saves the job. Until then, only config.requests contains the job's options.
-- Do not start at the first slot, so that a restart does not overwrite the latest records first.
local slot = os.time() % config.slots

local function random_name()
  local source = assert(io.open("/dev/urandom", "rb"))
  local bytes = source:read(16)
  source:close()
  return (bytes:gsub(".", function(byte) return string.format("%02x", byte:byte()) end))
end

local function text(value)
  if type(value) == "number" then return string.format("%.0f", value) end
  return (tostring(value):gsub("[\\\n]", { ["\\"] = "\\\\", ["\n"] = "\\n" }))
end

-- Gives a resubmitted job the variables that sbatch has overwritten. Any user may do this, because it is the job's own environment.
local function restore(environment, handed)
  if handed:sub(1, #config.restore_mark) ~= config.restore_mark then return end
  local next_variable = handed:gmatch("\n([%w_]+)=([^\n]*)")
  -- Each assignment searches the whole environment.
  for _ = 1, config.restored_variables_max do
    local name, value = next_variable()
    if not name then return end
    environment[name] = value
  end
end

-- Even an empty argument takes memory in slurmctld.
local function bytes_in(arguments)
  local bytes = 0
  for _, each in pairs(arguments or {}) do bytes = bytes + #each + 64 end
  return bytes
end

local function keep(job)
  -- srun and salloc have no script, so they cannot be resubmitted. Their callers wait and see the error.
  if not job.script or job.script == "" then return end
  local environment = job.environment
  local handed = environment[config.request_variable]
  environment[config.request_variable] = ""
  if handed and #handed <= config.request_bytes_max then restore(environment, handed) end
  local arguments = job.argv or {}
  -- This only saves work. The record's own length decides.
  if bytes_in(arguments) > 4 * config.request_bytes_max then return end
  local request = random_name()
  local lines = { "request=" .. request }
  for _, field in ipairs(config.fields) do
    local value = job[field]
    if value ~= nil then lines[#lines + 1] = field .. "=" .. text(value) end
  end
  for i = 1, (job.argc or 0) - 1 do lines[#lines + 1] = "argument=" .. text(arguments[i]) end
  local record = table.concat(lines, "\n")
  if #record > config.request_bytes_max then return end
  slot = (slot + 1) % config.slots
  local path = config.requests .. "/" .. slot
  local file = assert(io.open(path .. ".new", "w"))
  assert(file:write(record, "\n"))
  assert(file:close())
  assert(os.rename(path .. ".new", path))
  environment[config.request_variable] = request
end

-- SLURM checks the lengths only after this script has run.
local function oversized(job)
  for field, most in pairs(config.text_bytes_max) do
    if #(job[field] or "") > most then return string.format("the job's %s must not be longer than %d characters", field, most) end
  end
  if (job.argc or 0) > config.arguments_max then return "a job can have at most " .. config.arguments_max .. " arguments: list them in a file" end
end

local function barred(job)
  local reason = (content(config.refused_users) or ""):match(string.format("\n%.0f ([^\n]*)", job.user_id))
  if reason then return reason end
  -- Such as a subordinate UID, which would have limits of its own.
  if not job.user_name then
    return string.format('UID %.0f has no account in the cluster: ask an administrator to run "clusterctl user add" for you', job.user_id)
  end
end

-- MaxSubmitJobsPerUser counts neither bytes nor ended jobs, which keep their places in the queue for some minutes (MinJobAge).
-- `accepted` has both for each user, from slurmctld's table of jobs.
local accepted = { sizes = {} }

local function size_of(job)
  local size = { files = 0, arguments = bytes_in(job.argv) }
  for _, name in ipairs({ "script", "environment" }) do
    local file = io.open(string.format("%s/hash.%d/job.%d/%s", config.state, job.job_id % 10, job.job_id, name))
    if file then
      size.files = size.files + file:seek("end")
      file:close()
    end
  end
  return size
end

local function count_accepted()
  local fresh = { jobs = slurm.jobs, sizes = {}, places = {}, bytes = {} }
  for _, job in pairs(slurm.jobs) do
    local user = job.user_id
    local tasks = math.max(1, job.array_task_cnt or 1)
    local size = accepted.sizes[job.job_id] or size_of(job)
    fresh.sizes[job.job_id] = size
    fresh.places[user] = (fresh.places[user] or 0) + tasks
    -- The tasks of an array share the files, but each gets a copy of the arguments and the dependency.
    local task_bytes = size.arguments + #(job.orig_dependency or "")
    fresh.bytes[user] = (fresh.bytes[user] or 0) + size.files + tasks * task_bytes
  end
  accepted = fresh
end

-- An upper bound that holds however SLURM reads the text: no two tasks have the same index.
local function tasks_at_most(array)
  if not array then return 1 end
  if not array:find("-", 1, true) then return #array end
  local highest = 0
  for digits in array:gmatch("%d+") do highest = math.max(highest, tonumber(digits)) end
  return math.min(highest + 1, config.array_size_max)
end

-- slurmctld renews its table once a second. Until then, what a user has sent counts against her, and against nobody else.
local sent = {}

-- MaxJobCount in slurm.conf(5).
local default_queue_size = 10000

local function beyond_share(job)
  if accepted.jobs ~= slurm.jobs then count_accepted() end
  if sent.at ~= os.time() then sent = { at = os.time(), places = {}, bytes = {} } end
  local user = job.user_id
  local places = accepted.places[user] or 0
  local bytes = accepted.bytes[user] or 0
  local sent_places = sent.places[user] or 0
  local sent_bytes = sent.bytes[user] or 0
  local tasks = tasks_at_most(job.array_inx)
  local task_bytes = bytes_in(job.argv) + #(job.dependency or "")
  local new_bytes = #(job.script or "") + tasks * task_bytes
  local queue_size = tonumber((setting("maxjobcount") or ""):match("^%d+") or default_queue_size)
  local places_max = queue_size / 2
  local bytes_max = config.user_mib_max * 2 ^ 20
  if places >= places_max then
    return string.format("you have %.0f jobs in the queue, with those that have just ended: wait some minutes", places)
  end
  if bytes + new_bytes > bytes_max then
    return "the scripts, arguments and environments of your jobs would take over " .. config.user_mib_max ..
      " MiB: wait until some have ended, or keep data in files"
  end
  if places + sent_places >= places_max or bytes + sent_bytes + new_bytes > bytes_max then
    return "you are submitting too much at once", config.try_again
  end
  sent.places[user] = sent_places + tasks
  sent.bytes[user] = sent_bytes + new_bytes
end

-- SLURM refuses a user whom the accounting does not know, and a directory service may not list its people. The agent adds her
-- when it finds the file (accounting/fair-share.ts).
local function newcomer(job)
  if job.default_account or not has_own_accounting() then return end
  local path = string.format("%s%.0f", config.newcomer_prefix, job.user_id)
  local file = assert(io.open(path, "w"))
  assert(file:close())
  return 'the accounting does not know you yet. If this lasts, run "clusterctl status"', config.try_again
end

-- squeue and sacct print a name as it is, so it could control or reorder everybody's terminal. In UTF-8, these are the characters
-- that a terminal acts on, except tab and line feed, and the bidirectional controls of src/model/text.ts.
local controls = { "[\5\7\8\11-\15\27]", "\194[\128-\159]", "\226\128[\170-\174]", "\226\129[\166-\169]" }

local function clean_name(job)
  local name = job.name
  if not name then return end
  -- Without the space, the bytes around a control could form a new one.
  for _, control in ipairs(controls) do name = name:gsub(control, " ") end
  if name ~= job.name then job.name = name end
end

-- Each check returns nothing, or a message and perhaps an error number. Returns the answer for slurmctld if one of them refuses the job.
local function refusal_by(checks, job, partitions)
  for _, check in ipairs(checks) do
    local checked, message, code = pcall(check, job, partitions)
    if not checked then
      pcall(slurm.log_error, "ClusterOS cannot check a job: %s", tostring(message))
    elseif message then
      slurm.log_user('%s', message)
      return code or slurm.ERROR
    end
  end
end

function slurm_job_submit(job, partitions)
  local refusal = refusal_by({ oversized, barred, newcomer, clean_name }, job) or refusal_by(files, job, partitions) or refusal_by({ beyond_share }, job)
  if refusal then return refusal end
  for _, steps in ipairs({ advice, defaults, one_site }) do
    for _, step in ipairs(steps) do
      local done, why = pcall(step, job, partitions)
      if not done then pcall(slurm.log_error, "ClusterOS cannot check a job submission: %s", tostring(why)) end
    end
  end
  local kept, why = pcall(keep, job)
  if not kept then pcall(slurm.log_error, "ClusterOS cannot record a job submission: %s", tostring(why)) end
  return slurm.SUCCESS
end

-- The license that counts a job's cards is set only at its submission (defaults.lua).
local function changes_cards(change)
  local is_changed = change.licenses or change.tres_per_node or change.tres_per_job or change.tres_per_task or change.tres_per_socket
  if is_changed and common.shards_per_card() then return "a job's GPUs, shards and licenses cannot change here: cancel it, and submit it again" end
end

function slurm_job_modify(change, _, _, uid)
  return refusal_by(uid == 0 and { oversized, clean_name } or { oversized, changes_cards, clean_name }, change) or slurm.SUCCESS
end
