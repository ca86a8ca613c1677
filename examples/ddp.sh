#!/bin/bash
#SBATCH --job-name=ddp --nodes=2 --ntasks-per-node=1 --mem=2G --time=10

MASTER_ADDR=$(scontrol show hostnames "$SLURM_JOB_NODELIST" | head -n 1)
export MASTER_ADDR MASTER_PORT=$((29000 + SLURM_JOB_ID % 1000))
# Debian's PyTorch asks for libuv, but is built without it.
export USE_LIBUV=0

srun python3 ddp.py
