-- slurmctld runs this Lua 5.1 script for each submission. job-submit.ts puts the table `config` before it.
-- luacheck: read globals config slurm, globals slurm_job_submit slurm_job_modify, max line length 160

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

local function keep(job)
  -- srun and salloc have no script, so they cannot be resubmitted. Their callers wait and see the error.
  if not job.script or job.script == "" then return end
  local environment = job.environment
  local handed = environment[config.request_variable]
  environment[config.request_variable] = ""
  -- A resubmitted job: restore what sbatch has overwritten. Any user may do this, because it is the job's own environment.
  if handed and handed:sub(1, #config.restore_mark) == config.restore_mark then
    for name, value in handed:gmatch("\n([%w_]+)=([^\n]*)") do environment[name] = value end
  end
  local request = random_name()
  local lines = { "request=" .. request }
  for _, field in ipairs(config.fields) do
    local value = job[field]
    if value ~= nil then lines[#lines + 1] = field .. "=" .. text(value) end
  end
  local arguments = job.argv or {}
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
  if not content(config.controller_conf):find("\nPriorityWeightFairshare=" .. config.fair_share_weight .. "\n", 1, true) then return end
  for _, other in pairs(slurm.jobs) do
    if other.user_id == job.user_id and other.job_state % 256 < 3 then return end
  end
  job.site_factor = 2 * config.fair_share_weight
end

local function warn_about_mail(job)
  if job.mail_type == 0 or job.mail_type == slurm.NO_VAL16 or content(config.has_webhook) or content("/usr/bin/mail") then return end
  if content(config.controller_conf):lower():match(".*\nmailprog=(%S+)") ~= config.mail_program then return end
  slurm.log_user('%s', 'warning: no mail will be sent. For notifications, ask an administrator to run "clusterctl cluster notify set"')
end

local function warn_about_tmp(job)
  local output = job.std_out or "slurm.out"
  if output:sub(1, 1) ~= "/" then output = (job.work_dir or "") .. "/" .. output end
  if (job.script or "") == "" or not (output:find("^/tmp/") or output:find("^/dev/shm/")) or not content(config.namespace_conf) then return end
  slurm.log_user('%s', "warning: the output will be lost, because each job has its own /tmp and /dev/shm: submit it from your home folder")
end

-- SLURM's own limits for each user need accounting, and none of them counts bytes.
-- The tasks and the bytes of each user in the queue. slurmctld replaces its table of jobs at most once a second,
-- so the submissions in between are added here.
local counted = { sizes = {} }

local function size_of(id)
  local bytes = 0
  for _, name in ipairs({ "script", "environment" }) do
    local file = io.open(string.format("%s/hash.%d/job.%d/%s", config.state, id % 10, id, name))
    if file then
      bytes = bytes + file:seek("end")
      file:close()
    end
  end
  return bytes
end

local function count()
  local fresh = { jobs = slurm.jobs, all = 0, tasks = {}, bytes = {}, sizes = {} }
  fresh.max = tonumber(content(config.controller_conf):lower():match(".*\nmaxjobcount%s*=%s*(%d+)") or 10000)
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
  local barred = (content(config.refused_users) or ""):match(string.format("\n%.0f ([^\n]*)", job.user_id))
  if barred then return barred end
  if counted.jobs ~= slurm.jobs then count() end
  local user, tasks = job.user_id, tasks_in(job.array_inx)
  local own, bytes = counted.tasks[user] or 0, (counted.bytes[user] or 0) + #(job.script or "")
  local most = math.floor(0.75 * (counted.max - counted.all + own))
  -- SLURM has a better message for an array that is too large by itself.
  if own > 0 and own + tasks > most then
    return string.format("you may have %d jobs in the queue, and have %d: wait until some have ended", most, own)
  end
  if bytes > config.script_mib_max * 2 ^ 20 then
    return "the scripts and environments of your jobs take " .. config.script_mib_max .. " MiB: wait until some have ended, or keep data in files"
  end
  counted.all, counted.tasks[user], counted.bytes[user] = counted.all + tasks, own + tasks, bytes
end

local function given(value, unset)
  return type(value) == "number" and value ~= (unset or slurm.NO_VAL) and value < 2 ^ 32 and value or nil
end

-- The number and the type in a text such as "gres/gpu:a100:2".
local function gpus_in(tres)
  local rest = tres and (tres .. ","):match("gpu([^,]*),")
  if not rest then return 0 end
  return tonumber(rest:match("[:=](%d+)$") or 1), (rest:gsub("[:=]%d+$", "")):match("^:(.+)")
end

local function has_any(list, words)
  for word in words:gmatch("[^,|()]+") do
    if list:find("," .. word .. ",", 1, true) then return true end
  end
end

-- What the job needs of each node, and of all together.
local function needs_of(job, partitions)
  local tasks, task_cores = given(job.num_tasks) or 1, given(job.cpus_per_task, slurm.NO_VAL16) or 1
  local node_tasks = given(job.ntasks_per_node, slurm.NO_VAL16) or 1
  local per_node, node_type = gpus_in(job.tres_per_node)
  local per_task, task_type = gpus_in(job.tres_per_task)
  local per_job, job_type = gpus_in(job.tres_per_job)
  local gpu_type, partition = node_type or task_type or job_type, job.partition
  for name, each in pairs(partitions) do
    if not partition and each.flag_default == 1 then partition = name end
  end
  return {
    partition = partition or "", words = (job.features or "") .. (gpu_type and "&gpu:" .. gpu_type or ""), task_cores = math.max(1, task_cores),
    node_cores = math.max(1, task_cores * node_tasks, given(job.pn_min_cpus, slurm.NO_VAL16) or 1),
    node_gpus = math.max(per_node, per_task * node_tasks, math.min(1, per_job)), node_memory = given(job.min_mem_per_node) or 0,
    core_memory = given(job.min_mem_per_cpu) or 0, scratch = given(job.pn_min_tmp_disk) or 0, tasks = tasks,
    nodes = math.max(given(job.min_nodes) or 1, node_tasks > 1 and math.ceil(tasks / node_tasks) or 1),
    cores = math.max(given(job.min_cpus) or 1, tasks * task_cores), gpus = math.max(per_job, per_task * tasks),
  }
end

-- A job that no site could hold would be refused with the constraint, so it only gets a warning (config/one-site.ts).
local function stay_in_site(job, partitions)
  local nodes, own, excluded = content(config.sites), job.features or "", job.exc_nodes or ""
  if not nodes or job.max_nodes == 1 then return end
  local need = needs_of(job, partitions)
  if math.max(need.nodes, need.tasks, need.gpus) < 2 then return end
  -- The job has chosen its nodes or its sites, or has a constraint that cannot be combined with another.
  if (job.req_nodes or "") ~= "" or (job.reservation or "") ~= "" or (own .. excluded):find("[%[*]") then return end
  if ("&" .. own):find("%Wsite[%d_]") or own:find(config.any_site) then return end
  local names, have = {}, {}
  for site, name, cores, memory, scratch, gpus, its_partitions, words in nodes:gmatch("\n(site%d+) (%S+) (%d+) (%d+) (%d+) (%d+) (%S+) (%S+)") do
    if not have[site] then names[#names + 1], have[site] = site, { nodes = 0, cores = 0, gpus = 0 } end
    cores = math.min(tonumber(cores), need.core_memory > 0 and memory / need.core_memory or math.huge)
    cores = cores - cores % need.task_cores
    local suits = cores >= need.node_cores and tonumber(gpus) >= need.node_gpus and tonumber(memory) >= need.node_memory and
      tonumber(scratch) >= need.scratch and has_any(its_partitions, need.partition) and not has_any("," .. excluded .. ",", name)
    for choice in need.words:gmatch("[^&,]+") do suits = suits and has_any(words, choice) end
    local sum = have[site]
    if suits then sum.nodes, sum.cores, sum.gpus = sum.nodes + 1, sum.cores + cores, sum.gpus + gpus end
  end
  table.sort(names)
  local function within_site(constraint)
    if constraint:find("|") and not constraint:find("%(") then constraint = "(" .. constraint .. ")" end
    return (constraint == "" and "" or constraint .. "&") .. "[" .. table.concat(names, "|") .. "]"
  end
  for _, sum in pairs(have) do
    if sum.nodes >= need.nodes and sum.cores >= need.cores and sum.gpus >= need.gpus then
      job.features = within_site(own)
      -- SLURM uses what the job prefers in place of its constraint.
      if (job.prefer or ""):find("^[^%[*]+$") then job.prefer = within_site(job.prefer) end
      return
    end
  end
  slurm.log_user('%s', "warning: no site is large enough for this job, so it may span several, and its messages will be slow")
end

function slurm_job_submit(job, partitions)
  local checked, refusal = pcall(refusal_of, job)
  if not checked then pcall(slurm.log_error, "ClusterOS cannot count the jobs: %s", tostring(refusal))
  elseif refusal then
    slurm.log_user('%s', refusal)
    return slurm.ERROR
  end
  for _, step in ipairs({ prefer_only_job, warn_about_mail, warn_about_tmp, stay_in_site }) do
    local done, why = pcall(step, job, partitions)
    if not done then pcall(slurm.log_error, "ClusterOS cannot check a job submission: %s", tostring(why)) end
  end
  local kept, why = pcall(keep, job)
  if not kept then pcall(slurm.log_error, "ClusterOS cannot record a job submission: %s", tostring(why)) end
  return slurm.SUCCESS
end

function slurm_job_modify()
  return slurm.SUCCESS
end
