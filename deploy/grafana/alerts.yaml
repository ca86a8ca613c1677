# Alert rules for Prometheus. `docs/cluster.md`, "Monitor the cluster", shows how to use them.
groups:
  - name: clusteros
    rules:
      - alert: NodeDown
        expr: min by (node) (clusteros_node_up) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.node }} is down'
          description: 'If the machine is off, switch it on. If it is on, run "node-agent doctor" there. If it is permanently lost, run "clusterctl member remove {{ $labels.node }}".'
      - alert: NoLeader
        expr: (sum(clusteros_is_leader) or vector(0)) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The cluster has no leader
          description: 'Start machines until a majority of the voters is online. "clusterctl status" shows which voters are unreachable.'
      - alert: ClusterUnhealthy
        expr: max(clusteros_healthy) == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The cluster needs attention
          description: 'Run "clusterctl status" on any machine.'
      - alert: SlurmQueueSlow
        expr: max(clusteros_slurm_queue_wait_seconds) > 12 * 3600
        labels:
          severity: info
        annotations:
          summary: A SLURM job has been waiting for resources for {{ $value | humanizeDuration }}
          description: 'Run "squeue --states pending" to see why the jobs are waiting.'
      - alert: KubernetesNodeNotReady
        expr: min by (node) (clusteros_kubernetes_node_ready) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The Kubernetes node {{ $labels.node }} is not ready
          description: 'Run "clusterctl service show k3s".'
