-- luacheck: read globals config common, max line length 160
-- Keeps a job on several nodes within one site. SLURM's topology plugins work with dynamic nodes only since 25.05, so this adds a constraint
-- such as [site1|site2], which means that all nodes must have the same one of these features (sbatch(1), "Matching OR").
local is_set = common.is_set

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

-- The names of the sites, and the nodes of each. A machine that has been off for long must not make a job wait for its site.
local function sites_of(nodes)
  local names, nodes_at = {}, {}
  for _, node in ipairs(nodes) do
    if node.site ~= "-" and not nodes_at[node.site] then
      names[#names + 1] = node.site
      nodes_at[node.site] = {}
    end
    if node.site ~= "-" and not node.is_down then table.insert(nodes_at[node.site], node) end
  end
  table.sort(names)
  return names, nodes_at
end

-- A job that no site could hold would be refused with the constraint, so it only gets a warning.
local function stay_in_site(job, partitions)
  if job.max_nodes == 1 then return end
  local need = common.needs_of(job, partitions)
  local may_span_nodes = math.max(need.nodes, need.tasks) > 1 or need.gpus > need.node_gpus
  if not may_span_nodes or places_itself(job) then return end
  local sites, nodes_at = sites_of(common.nodes())
  if #sites < 2 then return end
  local fits = false
  for _, site in ipairs(sites) do fits = fits or common.fits(nodes_at[site], need) end
  if not fits then
    common.say("warning: no site is large enough for this job, so it may span several, and its messages will be slow")
    return
  end
  job.features = within_one(sites, job.features or "")
  -- SLURM uses what the job prefers in place of its constraint.
  local has_plain_preference = (job.prefer or ""):find("^[^%[*]+$")
  if has_plain_preference then job.prefer = within_one(sites, job.prefer) end
end

return { stay_in_site }
