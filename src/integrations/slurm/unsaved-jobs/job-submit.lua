-- slurmctld runs this Lua 5.1 script for each submission. job-submit.ts puts the table `config` before it.
-- It runs inside slurmctld's lock. So no pattern and no loop may see a user's text before `oversized` has passed it.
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

local function contains(whole, part)
  return whole:find(part, 1, true) ~= nil
end

local function is_set(value)
  return value ~= nil and value ~= ""
end

-- Nil if the file cannot be read.
local function content(path)
  local file = io.open(path)
  if not file then return end
  local all = file:read("*a")
  file:close()
  return all
end

-- The low byte is the state, and the others are flags. Pending, running and suspended come before all ends (slurm.h, job_states).
local function has_ended(job)
  return job.job_state % 256 >= 3
end

-- A user's only job outranks fair share. SLURM updates that once a minute, and until then a new user has no share at all.
local function prefer_only_job(job)
  local spans_nodes = job.min_nodes > 1 and job.min_nodes ~= slurm.NO_VAL
  if job.array_inx or spans_nodes then return end
  -- Without this weight, accounting is off, or the lab has a policy of its own.
  local our_weight = "\nPriorityWeightFairshare=" .. config.fair_share_weight .. "\n"
  if not contains(content(config.controller_conf), our_weight) then return end
  for _, other in pairs(slurm.jobs) do
    if other.user_id == job.user_id and not has_ended(other) then return end
  end
  job.site_factor = 2 * config.fair_share_weight
end

-- The first word of a setting in slurm.conf, in lower case. The last line counts.
local function setting(name)
  return content(config.controller_conf):lower():match(".*\n" .. name .. "%s*=%s*(%S+)")
end

local function warn_about_mail(job)
  local wants_mail = job.mail_type ~= 0 and job.mail_type ~= slurm.NO_VAL16
  if not wants_mail then return end
  local can_send = content(config.has_webhook) or content("/usr/bin/mail")
  if can_send or setting("mailprog") ~= config.mail_program then return end
  slurm.log_user('%s', 'warning: no mail will be sent. For notifications, ask an administrator to run "clusterctl cluster notify set"')
end

local function warn_about_tmp(job)
  local output = job.std_out or "slurm.out"
  if output:sub(1, 1) ~= "/" then output = (job.work_dir or "") .. "/" .. output end
  local is_in_tmp = output:find("^/tmp/") or output:find("^/dev/shm/")
  if not is_set(job.script) or not is_in_tmp then return end
  if not content(config.namespace_conf) then return end
  slurm.log_user('%s', "warning: the output will be lost, because each job has its own /tmp and /dev/shm: submit it from your home folder")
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

local function has_own_accounting()
  return contains(content(config.controller_conf), config.own_accounting)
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

-- A script from another cluster names an account there. SLURM falls back to her own only while it enforces no limits.
local function use_known_account(job)
  if not job.account or not job.default_account or not has_own_accounting() then return end
  local association = "\n" .. job.user_name .. "|" .. job.account .. "\n"
  local is_known = contains(content(config.lab_associations) or "", association:lower())
  if not is_known then job.account = job.default_account end
end

-- Nil for a number that the job has not set. SLURM marks that with a value that depends on the size of the field.
local function given(value, unset)
  if type(value) ~= "number" or value >= 2 ^ 32 then return nil end
  if value == (unset or slurm.NO_VAL) then return nil end
  return value
end

-- The number and the type in a text such as "gres/gpu:a100:2".
local function gpus_in(tres)
  local rest = tres and (tres .. ","):match("gpu([^,]*),")
  if not rest then return 0 end
  local count = tonumber(rest:match("[:=](%d+)$") or 1)
  local without_count = rest:gsub("[:=]%d+$", "")
  return count, without_count:match("^:(.+)")
end

-- `list` has a comma before and after each item.
local function has_any(list, words)
  for word in words:gmatch("[^,|()]+") do
    if contains(list, "," .. word .. ",") then return true end
  end
  return false
end

local function default_partition(partitions)
  for name, each in pairs(partitions) do
    if each.flag_default == 1 then return name end
  end
end

-- What the job needs of each node, and of all together. Memory and scratch space are in MiB.
local function needs_of(job, partitions)
  local tasks = given(job.num_tasks) or 1
  local task_cores = given(job.cpus_per_task, slurm.NO_VAL16) or 1
  local node_tasks = given(job.ntasks_per_node, slurm.NO_VAL16) or 1
  local gpus_per_node, node_type = gpus_in(job.tres_per_node)
  local gpus_per_task, task_type = gpus_in(job.tres_per_task)
  local gpus_per_job, job_type = gpus_in(job.tres_per_job)
  local gpu_type = node_type or task_type or job_type
  local features = job.features or ""
  if gpu_type then features = features .. "&gpu:" .. gpu_type end
  local nodes_for_tasks = node_tasks > 1 and math.ceil(tasks / node_tasks) or 1
  return {
    partition = job.partition or default_partition(partitions) or "",
    features = features,
    excluded = "," .. (job.exc_nodes or "") .. ",",
    task_cores = math.max(1, task_cores),
    core_memory = given(job.min_mem_per_cpu) or 0,
    node_cores = math.max(1, task_cores * node_tasks, given(job.pn_min_cpus, slurm.NO_VAL16) or 1),
    node_gpus = math.max(gpus_per_node, gpus_per_task * node_tasks, math.min(1, gpus_per_job)),
    node_memory = given(job.min_mem_per_node) or 0,
    node_scratch = given(job.pn_min_tmp_disk) or 0,
    tasks = tasks,
    nodes = math.max(given(job.min_nodes) or 1, nodes_for_tasks),
    cores = math.max(given(job.min_cpus) or 1, tasks * task_cores),
    gpus = math.max(gpus_per_job, gpus_per_task * tasks),
  }
end

-- Parses config.sites, which has a line for each node (config/one-site.ts).
local function nodes_in(table_text)
  local nodes = {}
  local line = "\n(site%d+) (%S+) (%d+) (%d+) (%d+) (%d+) (%S+) (%S+)"
  for site, name, cores, memory, scratch, gpus, partitions, features in table_text:gmatch(line) do
    nodes[#nodes + 1] = {
      site = site,
      name = name,
      cores = tonumber(cores),
      memory = tonumber(memory),
      scratch = tonumber(scratch),
      gpus = tonumber(gpus),
      partitions = partitions,
      features = features,
    }
  end
  return nodes
end

-- The cores of a node that the job could use: whole tasks, each with its memory.
local function usable_cores(node, need)
  local cores = node.cores
  if need.core_memory > 0 then cores = math.min(cores, node.memory / need.core_memory) end
  return cores - cores % need.task_cores
end

local function suits(node, need)
  if usable_cores(node, need) < need.node_cores or node.gpus < need.node_gpus then return false end
  if node.memory < need.node_memory or node.scratch < need.node_scratch then return false end
  if not has_any(node.partitions, need.partition) or has_any(need.excluded, node.name) then return false end
  for choice in need.features:gmatch("[^&,]+") do
    if not has_any(node.features, choice) then return false end
  end
  return true
end

-- For each site, what its nodes can give to this job.
local function offers_of(nodes, need)
  local offers = {}
  for _, node in ipairs(nodes) do
    local offer = offers[node.site] or { nodes = 0, cores = 0, gpus = 0 }
    offers[node.site] = offer
    if suits(node, need) then
      offer.nodes = offer.nodes + 1
      offer.cores = offer.cores + usable_cores(node, need)
      offer.gpus = offer.gpus + node.gpus
    end
  end
  return offers
end

-- Whether the job has chosen its nodes or its sites, or has a constraint that cannot be combined with another.
local function places_itself(job)
  if is_set(job.req_nodes) or is_set(job.reservation) then return true end
  local features = job.features or ""
  local has_brackets_or_counts = (features .. (job.exc_nodes or "")):find("[%[*]")
  local names_site = ("&" .. features):find("%Wsite[%d_]") or features:find(config.any_site)
  return has_brackets_or_counts or names_site
end

-- Adds "[site1|site2]", with which all nodes of a job are at the same one (sbatch(1), --constraint).
local function within_one(sites, constraint)
  local one_site = "[" .. table.concat(sites, "|") .. "]"
  if constraint == "" then return one_site end
  if constraint:find("|") and not constraint:find("%(") then constraint = "(" .. constraint .. ")" end
  return constraint .. "&" .. one_site
end

-- A job that no site could hold would be refused with the constraint, so it only gets a warning (config/one-site.ts).
local function stay_in_site(job, partitions)
  local table_text = content(config.sites)
  if not table_text or job.max_nodes == 1 then return end
  local need = needs_of(job, partitions)
  local may_span_nodes = math.max(need.nodes, need.tasks, need.gpus) > 1
  if not may_span_nodes or places_itself(job) then return end
  local sites = {}
  local fits = false
  for site, offer in pairs(offers_of(nodes_in(table_text), need)) do
    sites[#sites + 1] = site
    if offer.nodes >= need.nodes and offer.cores >= need.cores and offer.gpus >= need.gpus then fits = true end
  end
  if not fits then
    slurm.log_user('%s', "warning: no site is large enough for this job, so it may span several, and its messages will be slow")
    return
  end
  table.sort(sites)
  job.features = within_one(sites, job.features or "")
  -- SLURM uses what the job prefers in place of its constraint.
  local has_plain_preference = (job.prefer or ""):find("^[^%[*]+$")
  if has_plain_preference then job.prefer = within_one(sites, job.prefer) end
end

-- Each check returns nothing, or a message and perhaps an error number. Returns the answer for slurmctld if one of them refuses the job.
local function refusal_by(checks, job)
  for _, check in ipairs(checks) do
    local checked, message, code = pcall(check, job)
    if not checked then
      pcall(slurm.log_error, "ClusterOS cannot check a job: %s", tostring(message))
    elseif message then
      slurm.log_user('%s', message)
      return code or slurm.ERROR
    end
  end
end

function slurm_job_submit(job, partitions)
  local refusal = refusal_by({ oversized, barred, newcomer, beyond_share }, job)
  if refusal then return refusal end
  for _, step in ipairs({ use_known_account, prefer_only_job, warn_about_mail, warn_about_tmp, stay_in_site }) do
    local done, why = pcall(step, job, partitions)
    if not done then pcall(slurm.log_error, "ClusterOS cannot check a job submission: %s", tostring(why)) end
  end
  local kept, why = pcall(keep, job)
  if not kept then pcall(slurm.log_error, "ClusterOS cannot record a job submission: %s", tostring(why)) end
  return slurm.SUCCESS
end

function slurm_job_modify(change)
  return refusal_by({ oversized }, change) or slurm.SUCCESS
end
