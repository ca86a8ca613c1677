-- luacheck: read globals config slurm common, max line length 160
-- Fills in what slurm.conf has no setting for.
local contains, content, say = common.contains, common.content, common.say

-- The shortest default and longest limit of the job's partitions, in minutes. Infinite if there is none.
local function time_limits_of(job, partitions)
  local default, most = math.huge, math.huge
  for name in common.partition_of(job, partitions):gmatch("[^,]+") do
    local partition = partitions[name] or {}
    -- SLURM marks "not set" and "infinite" with the two highest numbers.
    local function minutes(value) return value and value < slurm.NO_VAL and value or math.huge end
    most = math.min(most, minutes(partition.max_time))
    default = math.min(default, most, minutes(partition.default_time))
  end
  return default, most
end

-- A forgotten shell should not hold a GPU for as long as a batch job may run.
local function limit_time(job, partitions)
  if common.given(job.time_limit) then return end
  local default, most = time_limits_of(job, partitions)
  if not common.is_batch(job) then
    local interactive = tonumber(content(config.controller_conf):match("\n# InteractiveMinutes=(%d+)")) or math.huge
    local minutes = math.min(most, math.max(interactive, common.given(job.time_min) or 0))
    if minutes < math.huge then job.time_limit = minutes end
  elseif (common.given(job.time_min) or 0) > default then
    job.time_limit = job.time_min
  elseif default < math.huge and not job.cron_job then
    local range = most < math.huge and ", up to " .. common.minutes_text(most) or ""
    say("the job has the default time limit of %s. Set another with --time%s", common.minutes_text(default), range)
  end
end

-- SLURM refuses several partitions if one has an association of its own (accounting/fair-share.ts).
local function leave_background(job)
  local others, wants_background = {}, false
  for name in (job.partition or ""):gmatch("[^,]+") do
    if name == config.background then wants_background = true else others[#others + 1] = name end
  end
  if not wants_background or #others == 0 or not common.has_own_accounting() then return end
  job.partition = table.concat(others, ",")
  say("%s cannot be combined with another partition, so the job uses only %s", config.background, job.partition)
end

-- --mem-per-cpu would apply to all cores that come with the GPUs, which the job has not asked for. It gets only as many as fit into their memory.
local function fit_cores_to_memory(job, partitions)
  local has_chosen_cores = common.given(job.cpus_per_task, slurm.NO_VAL16) or common.is_set(job.cpus_per_tres)
  local need = common.needs_of(job, partitions)
  if has_chosen_cores or need.gpus == 0 or need.core_memory == 0 then return end
  local cores, memory = tonumber(common.setting("defcpupergpu") or ""), tonumber(common.setting("defmempergpu") or "")
  if not cores or not memory or cores * need.core_memory <= memory then return end
  local tasks = math.max(need.tasks, need.nodes * (common.given(job.ntasks_per_node, slurm.NO_VAL16) or 1))
  job.cpus_per_task = math.max(1, math.floor(need.gpus * memory / need.core_memory / tasks))
end

-- A script from another cluster names an account there. SLURM falls back to her own only while it enforces no limits.
local function use_known_account(job)
  if not job.account or not job.default_account or not common.has_own_accounting() then return end
  local own = { job.default_account }
  for user, account in (content(config.lab_associations) or ""):gmatch("([^\n|]+)|([^\n]+)") do
    if user == job.user_name:lower() and account ~= job.default_account then own[#own + 1] = account end
  end
  if common.has_any("," .. table.concat(own, ",") .. ",", job.account:lower()) then return end
  say('you have no account "%s" here, so the job runs under "%s". Your accounts: %s', job.account, job.default_account, table.concat(own, ", "))
  job.account = job.default_account
end

-- The low byte is the state, and the others are flags. Pending, running and suspended come before all ends (slurm.h, job_states).
local function has_ended(job)
  return job.job_state % 256 >= 3
end

local function is_only_job(job, need)
  if job.array_inx or need.nodes > 1 then return false end
  for _, other in pairs(slurm.jobs) do
    if other.user_id == job.user_id and not has_ended(other) and other.partition ~= config.background then return false end
  end
  return true
end

-- Both outrank fair share. SLURM updates that once a minute, and until then a new user has no share at all. And the scheduler holds a
-- whole machine for the first job that waits, so a queue of jobs without a GPU would keep the cards of that machine idle.
local function prefer(job, partitions)
  local conf = content(config.controller_conf)
  local has_fair_share = contains(conf, "\nPriorityWeightFairshare=" .. config.fair_share_weight .. "\n")
  local has_own_policy = not has_fair_share and conf:lower():find("\npriorityweight")
  if has_own_policy or job.partition == config.background then return end
  local need = common.needs_of(job, partitions)
  local step = 2 * config.fair_share_weight
  if has_fair_share and is_only_job(job, need) then
    job.site_factor = 2 * step
  elseif need.gpus + need.shards > 0 then
    job.site_factor = step
  end
end

-- Makes a user's shards and whole cards count towards one cap (gpuLicense in names.ts). A shard is worth the most that it is on any node.
local function count_cards(job, partitions)
  local shards_per_card = common.shards_per_card()
  if not shards_per_card then return end
  local license = config.gpu_license
  local need = common.needs_of(job, partitions)
  local count = need.gpus * license.perCard + need.shards * math.floor(license.perCard / shards_per_card)
  if count == 0 or count > license.count then return end
  local all = {}
  -- A job that is submitted again after a failover has it already.
  for each in (job.licenses or ""):gmatch("[^,]+") do
    if not contains(each, license.name) then all[#all + 1] = each end
  end
  all[#all + 1] = string.format("%s:%.0f", license.name, count)
  job.licenses = table.concat(all, ",")
end

-- task-prolog.sh fails the job if SLURM could not enter this folder. For srun, src/jobs/spank.c sets the variable.
local function note_folder(job)
  if common.is_batch(job) and job.work_dir then job.environment[config.folder_variable] = job.work_dir end
end

local module_verbs = ",load,add,try-load,purge,use,unload,swap,switch,restore,reset,"

local function loads_modules(script)
  for line in script:gmatch("[^\n]+") do
    local code = " " .. line:match("^[^#]*")
    for verb in code:gmatch("[%s;&(]module +([%l-]+)") do
      if common.has_any(module_verbs, verb) then return true end
    end
    if code:find("^%s+ml ") then return true end
  end
end

-- On most clusters, /bin/sh is bash. Debian's has no `module`, and "sbatch --wrap" always asks for it.
local function use_bash_for_modules(job)
  local start = (job.script or ""):sub(1, config.script_start_bytes)
  if start:find("^#!/bin/sh%s") and loads_modules(start) then job.script = "#!/bin/bash" .. job.script:sub(#"#!/bin/sh" + 1) end
end

return { leave_background, limit_time, fit_cores_to_memory, use_known_account, prefer, count_cards, note_folder, use_bash_for_modules }
