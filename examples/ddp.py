"""Learns y = 3x with DistributedDataParallel. Each rank has different data, and all end with the same weight."""
import os
import socket

import torch
import torch.distributed as dist

on_gpu = torch.cuda.is_available()
device = torch.device(f"cuda:{os.environ['SLURM_LOCALID']}" if on_gpu else "cpu")
rank, size = int(os.environ["SLURM_PROCID"]), int(os.environ["SLURM_NTASKS"])
dist.init_process_group("nccl" if on_gpu else "gloo", rank=rank, world_size=size)
torch.manual_seed(rank)

model = torch.nn.parallel.DistributedDataParallel(torch.nn.Linear(1, 1).to(device))
optimizer = torch.optim.SGD(model.parameters(), lr=0.1)
for _ in range(100):
    x = torch.randn(32, 1, device=device)
    optimizer.zero_grad()
    torch.nn.functional.mse_loss(model(x), 3 * x + 0.1 * torch.randn_like(x)).backward()
    optimizer.step()

print(f"{socket.gethostname()}: weight {model.module.weight.item():.6f}", flush=True)
dist.barrier()
dist.destroy_process_group()
