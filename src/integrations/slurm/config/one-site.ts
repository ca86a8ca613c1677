// Keeps a job on several nodes within one site. SLURM's topology plugins work with dynamic nodes only since 25.05, so job_submit.lua adds a
// constraint such as [site1|site2], which means that all nodes must have the same one of these features (sbatch(1), "Matching OR").
import { confMark, keepFiles } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import type { SlurmNode } from '../commands.ts';
import { files } from '../names.ts';
import { anySite } from './node-resources.ts';

const siteOf = ({ features }: SlurmNode) => features.find(each => /^site\d+$/.test(each));

/**
 * A line for each node: its site, name, cores, memory and scratch space in MiB, GPUs, partitions, and features with the types of its GPUs.
 * Undefined if there is only one site. Pure.
 */
export function sitesText(nodes: readonly SlurmNode[]): string | undefined {
  const placed = nodes.filter(siteOf);
  if (new Set(placed.map(siteOf)).size < 2) return undefined;
  const lines = placed.map(node => {
    const cards = [...node.gres.matchAll(/(?:^|,)gpu:(?:([^:,(]+):)?(\d+)/g)];
    const gpus = cards.reduce((sum, [, , count]) => sum + Number(count), 0);
    const words = [...node.features, ...cards.map(([, type = '']) => `gpu:${type}`)];
    // A machine that has been off for long must not make a job wait for its site.
    const cores = node.words.includes('down') ? 0 : node.cores - node.reservedCores;
    const numbers = [cores, node.memoryMib, node.scratchMib, gpus].join(' ');
    return `${siteOf(node)} ${node.name} ${numbers} ,${node.partitions}, ,${words},\n`;
  });
  return `${confMark}\n${lines.join('')}`;
}

export const keepSites = (host: Host, nodes: readonly SlurmNode[]) =>
  keepFiles(host, { [files.sites]: sitesText(nodes) });

/** The part of job_submit.lua. A job that no site could hold would be refused with the constraint, so it only gets a warning. */
export const oneSite = `local function given(value, unset)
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

local function stay_in_site(job, partitions)
  local nodes, own, excluded = content("${files.sites}"), job.features or "", job.exc_nodes or ""
  if not nodes or job.max_nodes == 1 then return end
  local need = needs_of(job, partitions)
  if math.max(need.nodes, need.tasks, need.gpus) < 2 then return end
  -- The job has chosen its nodes or its sites, or has a constraint that cannot be combined with another.
  if (job.req_nodes or "") ~= "" or (job.reservation or "") ~= "" or (own .. excluded):find("[%[*]") then return end
  if ("&" .. own):find("%Wsite[%d_]") or own:find("${anySite}") then return end
  local names, have = {}, {}
  for site, name, cores, memory, scratch, gpus, its_partitions, words in nodes:gmatch("\\n(site%d+) (%S+) (%d+) (%d+) (%d+) (%d+) (%S+) (%S+)") do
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
`;
