#!/bin/bash
#SBATCH --job-name=ddp --nodes=2 --ntasks-per-node=1 --mem=2G --time=10

MASTER_ADDR=$(scontrol show hostnames "$SLURM_JOB_NODELIST" | head -n 1)

srun python3 -m torch.distributed.run --nnodes="$SLURM_NNODES" --nproc-per-node=1 \
  --rdzv-id="$SLURM_JOB_ID" --rdzv-backend=c10d --rdzv-endpoint="$MASTER_ADDR:29500" ddp.py
