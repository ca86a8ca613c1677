#!/bin/bash
#SBATCH --job-name=mpi --nodes=2 --ntasks-per-node=1 --time=5

mpicc -o mpi_sum mpi_sum.c && srun ./mpi_sum
