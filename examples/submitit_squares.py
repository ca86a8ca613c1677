"""Calls a function in a job array."""
import submitit

executor = submitit.AutoExecutor(folder="submitit-logs", cluster="slurm")
executor.update_parameters(timeout_min=5, mem_gb=1)
jobs = executor.map_array(lambda x: x * x, [1, 2, 3])
print([job.result() for job in jobs])
