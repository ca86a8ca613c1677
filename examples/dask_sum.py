"""Adds squares on dask workers that run as jobs."""
import socket

from dask.distributed import Client
from dask_jobqueue import SLURMCluster

if __name__ == "__main__":
    # Without "host", dask advertises its LAN address, which machines at other sites cannot reach.
    options = {"host": socket.gethostname()}
    with SLURMCluster(cores=1, memory="1GB", scheduler_options=options) as cluster, Client(cluster) as client:
        cluster.scale(jobs=3)
        client.wait_for_workers(3, timeout=300)
        print(client.submit(sum, client.map(lambda x: x * x, range(100))).result())
