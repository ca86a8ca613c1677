-- luacheck: read globals config common, max line length 160
-- Refuses a job that would lose its files, and keeps a job in a local folder on the machine that has the folder.
local content, is_set = common.content, common.is_set

-- The absolute path, without "." and "..". Only the job's machine could follow links.
local function resolved(job, path)
  if path:sub(1, 1) ~= "/" then path = (job.work_dir or "") .. "/" .. path end
  local names = {}
  for name in path:gmatch("[^/]+") do
    if name == ".." then
      table.remove(names)
    elseif name ~= "." then
      names[#names + 1] = name
    end
  end
  return "/" .. table.concat(names, "/")
end

local function is_within(path, folder)
  return (path .. "/"):sub(1, #folder + 1) == folder .. "/"
end

local function is_device(path)
  return is_within(path, "/dev") and not is_within(path, "/dev/shm")
end

-- The outputs that the job has named. The others are in its folder, and have its ID in their names.
local function outputs_of(job)
  local outputs = {}
  if is_set(job.std_out) then outputs[#outputs + 1] = { option = "--output", pattern = job.std_out } end
  if is_set(job.std_err) then outputs[#outputs + 1] = { option = "--error", pattern = job.std_err } end
  return outputs
end

local function private_folder_of(path)
  for _, folder in ipairs({ "/tmp", "/dev/shm" }) do
    if is_within(path, folder) and content(config.namespace_conf) then return folder end
  end
end

local function deleted_afterwards(job)
  local why = "each job gets an empty %s, which is deleted when it ends. "
  local private = private_folder_of(resolved(job, "."))
  if private then return why:format(private) .. "So it cannot start there: submit it from your home folder, or add --chdir=$HOME" end
  for _, output in ipairs(outputs_of(job)) do
    private = private_folder_of(resolved(job, output.pattern))
    if private then return why:format(private) .. "So choose another place for " .. output.option .. ", such as your home folder" end
  end
end

-- The job's folder or its input, if other machines have something else under that name.
local function local_path_of(job)
  local shared = content(config.shared_folders)
  if not shared then return end
  for _, given in ipairs({ ".", is_set(job.std_in) and job.std_in or nil }) do
    local path = resolved(job, given)
    local is_local = path ~= "/" and not is_device(path)
    for folder in shared:gmatch("\n(/[^\n]*)") do is_local = is_local and not is_within(path, folder) end
    if is_local then return path end
  end
end

local function has_shared_homes()
  return common.contains(content(config.shared_folders), "\n" .. config.shared_folder .. "\n")
end

local function has_node(nodes, name)
  for _, node in ipairs(nodes) do
    if node.name == name then return true end
  end
  return false
end

-- slurmctld looks up alloc_node in /etc/hosts, so it is the member's name (host/host-names.ts).
local function stay_with_folder(job, partitions)
  local here = job.alloc_node or ""
  local has_chosen = is_set(job.req_nodes) or common.contains("," .. (job.exc_nodes or "") .. ",", "," .. here .. ",")
  -- Root's home is always local, and root's srun is for commands such as "hostname".
  local is_administration = job.user_id == 0 and not common.is_batch(job)
  local path = not has_chosen and not is_administration and local_path_of(job)
  if not path then return end
  local fact = string.format("%s is only on %s", path, here)
  local way_out = "Use a shared folder, such as " .. config.homes_folder .. "/" .. job.user_name .. ", or name the machines with --nodelist"
  if not has_shared_homes() then way_out = "Name the machines with --nodelist, or add --chdir=/ if the job needs no files" end
  local nodes = common.nodes()
  -- The table is empty until the agent has written it.
  if #nodes > 0 and not has_node(nodes, here) then return string.format("%s, which runs no jobs. %s", fact, way_out) end
  local is_heterogeneous = common.given(job.het_job_offset) ~= nil
  local spans = common.needs_of(job, partitions).nodes > 1
  -- Without shared homes, such a job has no better folder, and its owner copies the files herself.
  if is_heterogeneous or (spans and has_shared_homes()) then return string.format("%s, but the job needs several machines. %s", fact, way_out) end
  job.req_nodes = here
  if spans then return end
  job.min_nodes, job.max_nodes = 1, 1
  if #nodes > 1 then common.say("%s, so the job runs there. To run it elsewhere: %s", fact, (way_out:gsub("^%u", string.lower))) end
end

-- Whether a file name has one of these symbols (sbatch(1), "filename pattern"). A backslash turns them all off.
local function has_symbol(pattern, letters)
  return not common.contains(pattern, "\\") and pattern:gsub("%%%%", "/"):find("%%%d*[" .. letters .. "]") ~= nil
end

local function appends(job)
  local mode = job.environment[config.open_mode_variable]
  return mode == "a" or (mode ~= "t" and common.setting("jobfileappend") == "1")
end

-- Each task would empty the file. Appending is no better, because NFS lets the lines of several machines overwrite each other.
local function one_file_for_all_tasks(job)
  local array = job.array_inx or ""
  local has_several_tasks = array:find("[,-]")
  if not has_several_tasks then return end
  local has_one_machine = (job.req_nodes or ""):find("^[%w_.-]+$") and (common.given(job.min_nodes) or 1) == 1
  local has_one_writer = has_one_machine or array:find("%%1$")
  for _, output in ipairs(outputs_of(job)) do
    local pattern = output.pattern
    local is_own = has_symbol(pattern, "ajJ") or is_device(resolved(job, pattern))
    local keeps_all_lines = appends(job) and (has_one_writer or has_symbol(pattern, "N"))
    if not is_own and not keeps_all_lines then
      return string.format("the tasks of the array would overwrite each other's lines in %s. " ..
        "Put %%a, the number of the task, into the name, as in %s=%%x-%%A_%%a.txt", pattern, output.option)
    end
  end
end

return { deleted_afterwards, stay_with_folder, one_file_for_all_tasks }
