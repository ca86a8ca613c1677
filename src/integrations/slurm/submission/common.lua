-- luacheck: read globals config slurm, max line length 160
-- What the other scripts of this folder share: the files that the agent writes for them, and what a job asks for.
local common = {}

function common.contains(whole, part)
  return whole:find(part, 1, true) ~= nil
end

function common.is_set(value)
  return value ~= nil and value ~= ""
end

function common.is_batch(job)
  return common.is_set(job.script)
end

-- sbatch, srun and salloc print it to standard error, unless they have --quiet.
function common.say(format, ...)
  slurm.log_user("%s", string.format(format, ...))
end

-- Nil if the file cannot be read.
function common.content(path)
  local file = io.open(path)
  if not file then return end
  local all = file:read("*a")
  file:close()
  return all
end

-- The first word of a setting in slurm.conf, in lower case. The last line counts.
function common.setting(name)
  return common.content(config.controller_conf):lower():match(".*\n" .. name .. "%s*=%s*(%S+)")
end

function common.has_own_accounting()
  return common.contains(common.content(config.controller_conf), config.own_accounting)
end

-- Nil for a number that the job has not set. SLURM marks that with a value that depends on the size of the field.
function common.given(value, unset)
  if type(value) ~= "number" or value >= 2 ^ 32 then return nil end
  if value == (unset or slurm.NO_VAL) then return nil end
  return value
end

-- `list` has a comma before and after each item.
function common.has_any(list, words)
  for word in words:gmatch("[^,|()]+") do
    if common.contains(list, "," .. word .. ",") then return true end
  end
  return false
end

-- The names that the job has given, with commas between them, or else that of the default partition.
function common.partition_of(job, partitions)
  if job.partition then return job.partition end
  for name, each in pairs(partitions) do
    if each.flag_default == 1 then return name end
  end
  return ""
end

function common.minutes_text(minutes)
  for _, unit in ipairs({ { 1440, "day" }, { 60, "hour" }, { 1, "minute" } }) do
    local count = minutes / unit[1]
    if count % 1 == 0 then return string.format("%.0f %s%s", count, unit[2], count == 1 and "" or "s") end
  end
end

-- The number and the type of a resource in a text such as "gres/gpu:a100:2".
local function amount_in(tres, name)
  local rest = tres and (tres .. ","):match(name .. "([^,]*),")
  if not rest then return 0 end
  local count = tonumber(rest:match("[:=](%d+)$") or 1)
  local without_count = rest:gsub("[:=]%d+$", "")
  return count, without_count:match("^:(.+)")
end

-- What the job needs of each node, and of all together. Memory and scratch space are in MiB.
function common.needs_of(job, partitions)
  local given = common.given
  local tasks = given(job.num_tasks) or 1
  local task_cores = given(job.cpus_per_task, slurm.NO_VAL16) or 1
  local node_tasks = given(job.ntasks_per_node, slurm.NO_VAL16) or 1
  local gpus_per_node, node_type = amount_in(job.tres_per_node, "gpu")
  local gpus_per_task, task_type = amount_in(job.tres_per_task, "gpu")
  local gpus_per_job, job_type = amount_in(job.tres_per_job, "gpu")
  local gpus_per_socket = amount_in(job.tres_per_socket, "gpu")
  local shards_per_node = amount_in(job.tres_per_node, "shard")
  local shards_per_task = amount_in(job.tres_per_task, "shard")
  local nodes_for_tasks = node_tasks > 1 and math.ceil(tasks / node_tasks) or 1
  local nodes = math.max(given(job.min_nodes) or 1, nodes_for_tasks)
  -- With --overcommit, the job needs fewer cores than it has tasks.
  local cores = given(job.min_cpus) or tasks * task_cores
  local gpus = math.max(gpus_per_job, gpus_per_task * tasks, math.max(gpus_per_node, gpus_per_socket) * nodes)
  local is_one_node = job.max_nodes == 1
  local node_gpus = is_one_node and gpus or math.max(gpus_per_node, gpus_per_socket, gpus_per_task * node_tasks, math.min(1, gpus_per_job))
  local node_cores = is_one_node and cores or math.min(cores, math.max(task_cores * node_tasks, given(job.pn_min_cpus, slurm.NO_VAL16) or 1))
  return {
    is_exclusive = job.shared == 0,
    partition = common.partition_of(job, partitions),
    features = job.features or "",
    excluded = "," .. (job.exc_nodes or "") .. ",",
    task_cores = math.max(1, task_cores),
    core_memory = given(job.min_mem_per_cpu) or 0,
    node_cores = math.max(1, node_cores),
    node_gpus = node_gpus,
    node_shards = math.max(shards_per_node, shards_per_task),
    node_memory = given(job.min_mem_per_node) or node_gpus * amount_in(job.mem_per_tres, "gpu"),
    node_scratch = given(job.pn_min_tmp_disk) or 0,
    gpu_type = node_type or task_type or job_type,
    tasks = tasks,
    nodes = nodes,
    cores = cores,
    gpus = gpus,
    shards = math.max(shards_per_task * tasks, shards_per_node * nodes),
  }
end

local node_line = "\n(%S+) (%S+) (%S+)" .. (" (%d+)"):rep(6) .. " (%S+) (%S+) (%S+)"

-- Parses the table that tables.ts writes.
function common.nodes()
  local nodes = {}
  local text = common.content(config.node_table) or ""
  for name, site, state, cores, card_cores, memory, scratch, gpus, shards, cards, partitions, features in text:gmatch(node_line) do
    nodes[#nodes + 1] = {
      name = name,
      site = site,
      is_down = state == "down",
      cores = tonumber(cores),
      card_cores = tonumber(card_cores),
      memory = tonumber(memory),
      scratch = tonumber(scratch),
      gpus = tonumber(gpus),
      shards = tonumber(shards),
      cards = cards,
      partitions = partitions,
      features = features,
    }
  end
  return nodes
end

-- The cards of a node that the job could use.
local function usable_gpus(node, need)
  if not need.gpu_type then return node.gpus end
  for kind, count in node.cards:gmatch("gpu:([^:,]+):(%d+)") do
    if kind == need.gpu_type then return tonumber(count) end
  end
  return 0
end

-- The cores of a node that the job could use: whole tasks, each with its memory. Those of a card go only with that card.
local function usable_cores(node, need)
  local other_cards = need.is_exclusive and 0 or math.max(0, node.gpus - need.gpus)
  local cores = node.cores - node.card_cores * other_cards
  if need.core_memory > 0 then cores = math.min(cores, node.memory / need.core_memory) end
  return cores - cores % need.task_cores
end

local function suits(node, need)
  if usable_cores(node, need) < need.node_cores or usable_gpus(node, need) < need.node_gpus then return false end
  if node.memory < need.node_memory or node.scratch < need.node_scratch or node.shards < need.node_shards then return false end
  if not common.has_any(node.partitions, need.partition) or common.has_any(need.excluded, node.name) then return false end
  for choice in need.features:gmatch("[^&,]+") do
    if not common.has_any(node.features, choice) then return false end
  end
  return true
end

-- Whether the job could run on some of these nodes if they were idle.
function common.fits(nodes, need)
  local offer = { nodes = 0, cores = 0, gpus = 0 }
  for _, node in ipairs(nodes) do
    if suits(node, need) then
      offer.nodes = offer.nodes + 1
      offer.cores = offer.cores + usable_cores(node, need)
      offer.gpus = offer.gpus + usable_gpus(node, need)
    end
  end
  return offer.nodes >= need.nodes and offer.cores >= need.cores and offer.gpus >= need.gpus
end

-- The fewest shards into which a node divides a card. Nil unless the accounting counts shards (gpuLicense in names.ts).
function common.shards_per_card()
  local fewest = math.huge
  for _, node in ipairs(common.nodes()) do
    if node.shards > 0 and node.gpus > 0 then fewest = math.min(fewest, node.shards / node.gpus) end
  end
  return fewest < math.huge and common.has_own_accounting() and fewest or nil
end

return common
