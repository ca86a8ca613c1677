-- luacheck: read globals config slurm common, max line length 160
-- Warns about mail that nobody would get, and says what exists here if a job asks for something else. SLURM alone decides whether
-- to refuse the job, because the table of nodes may be some seconds old.
local content, has_any, say = common.content, common.has_any, common.say

local function sorted_keys(set)
  local keys = {}
  for key in pairs(set) do keys[#keys + 1] = key end
  table.sort(keys)
  return keys
end

local function listed(set)
  return next(set) and table.concat(sorted_keys(set), ", ") or "none"
end

local function warn_about_mail(job)
  local wants_mail = job.mail_type ~= 0 and job.mail_type ~= slurm.NO_VAL16
  if not wants_mail then return end
  local can_send = content(config.has_webhook) or content("/usr/bin/mail")
  if can_send or common.setting("mailprog") ~= config.mail_program then return end
  say('warning: no mail will be sent. For notifications, ask an administrator to run "clusterctl cluster notify set"')
end

-- Each of the next functions returns a text if the job asks for something that does not exist.
local function unknown_partition(job, partitions)
  for name in (job.partition or ""):gmatch("[^,]+") do
    if not partitions[name] then
      return string.format('there is no partition "%s" here. Leave the option out, or choose one of: %s', name, listed(partitions))
    end
  end
end

-- Do not read job.assoc_qos: that crashes slurmctld 24.11 if the user has no such association.
local function unknown_qos(job)
  local names = (content(config.qos_names) or ""):match("\n(%S+)")
  if not job.qos or not names or not common.has_own_accounting() or has_any("," .. names .. ",", job.qos:lower()) then return end
  return string.format('there is no QOS "%s" here, only: %s', job.qos, (names:gsub(",", ", ")))
end

local function unknown_reservation(job)
  for name in (job.reservation or ""):gmatch("[^,]+") do
    if not slurm.reservations[name] then
      return string.format('there is no reservation "%s" here. The reservations are: %s', name, listed(slurm.reservations))
    end
  end
end

local function too_long(job, partitions)
  local minutes = common.given(job.time_min) or common.given(job.time_limit) or 0
  local most = 0
  for name in common.partition_of(job, partitions):gmatch("[^,]+") do most = math.max(most, (partitions[name] or {}).max_time or math.huge) end
  if most == 0 or minutes <= most then return end
  return string.format("the longest time limit here is %s. Ask for less, and let the job save checkpoints", common.minutes_text(most))
end

local function unknown_node(job, _, nodes)
  local names = {}
  for _, node in ipairs(nodes) do names[node.name] = true end
  local given = (job.req_nodes or "") .. "," .. (job.exc_nodes or "")
  -- Only SLURM can expand a range such as node[1-3].
  if given:find("[%[/]") then return end
  for name in given:gmatch("[^,%s]+") do
    if not names[name] then return string.format('there is no machine "%s" here. The machines are: %s', name, listed(names)) end
  end
end

local function unknown_feature(job, _, nodes)
  if not job.features then return end
  local known, shown = {}, {}
  for _, node in ipairs(nodes) do
    for feature in node.features:gmatch("[^,]+") do
      known[feature] = true
      shown[feature] = not feature:find("^partition_") or nil
    end
  end
  for feature in job.features:gsub("%*%d+", ""):gmatch("[^&|,()%[%]]+") do
    if not known[feature] then return string.format('no machine has the feature "%s". The features are: %s', feature, listed(shown)) end
  end
end

local function size_text(node)
  local cores = string.format("%.0f cores", node.cores)
  if node.card_cores > 0 then
    cores = string.format("%s (%.0f with each GPU, %.0f for any job)", cores, node.card_cores, node.cores - node.gpus * node.card_cores)
  end
  local cards = node.cards ~= "-" and ", " .. node.cards:gsub(",", ", ") or ""
  return string.format("%s, %.0fM of memory, %.0fG for --tmp%s", cores, node.memory, math.floor(node.scratch / 1024), cards)
end

local function has_unknown_gres(job)
  local types = "," .. (common.setting("grestypes") or "") .. ","
  for name in (job.tres_per_node or ""):gmatch("gres[/:]([^:,=]+)") do
    if not has_any(types, name) then return true end
  end
end

local function too_large(job, partitions, nodes)
  local need = common.needs_of(job, partitions)
  -- A constraint with brackets or counts is beyond `fits`.
  if need.features:find("[%[*]") then need.features = "" end
  local is_named = job.req_nodes and not job.req_nodes:find("[%[/]")
  local candidates, names_by_size = {}, {}
  for _, node in ipairs(nodes) do
    if not is_named or has_any("," .. node.name .. ",", job.req_nodes) or need.nodes + need.tasks > 2 then candidates[#candidates + 1] = node end
    if has_any(node.partitions, need.partition) then
      local size = size_text(node)
      names_by_size[size] = names_by_size[size] or {}
      names_by_size[size][node.name] = true
    end
  end
  if common.fits(candidates, need) and not has_unknown_gres(job) then return end
  local lines = {}
  for size, names in pairs(names_by_size) do lines[#lines + 1] = "  " .. listed(names) .. ": " .. size end
  table.sort(lines)
  return string.format("the job asks for more than the partition %s has:\n%s", need.partition, #lines > 0 and table.concat(lines, "\n") or "  no machines")
end

local function beyond_cap(job, partitions)
  if job.partition == config.background or not common.has_own_accounting() then return end
  local need = common.needs_of(job, partitions)
  for user, gpus, cores in (content(config.user_caps) or ""):gmatch("\n([^|\n]+)|(%-?%d+)|(%-?%d+)") do
    for what, pair in pairs({ GPUs = { tonumber(gpus), need.gpus }, cores = { tonumber(cores), need.cores } }) do
      if user == job.user_name and pair[1] >= 0 and pair[2] > pair[1] then
        return string.format("your limit on %s is %.0f. Ask for fewer, or use --partition=%s, which has no limit", what, pair[1], config.background)
      end
    end
  end
end

local function say_what_exists(job, partitions)
  local nodes = common.nodes()
  -- The agent has not written the table yet.
  if #nodes == 0 then return end
  for _, check in ipairs({ unknown_partition, unknown_qos, unknown_reservation, too_long, unknown_node, unknown_feature, too_large, beyond_cap }) do
    local text = check(job, partitions, nodes)
    if text then return say("%s", text) end
  end
end

return { warn_about_mail, say_what_exists }
