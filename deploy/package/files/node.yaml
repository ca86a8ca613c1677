# Settings of this node. Lines that are commented out show the defaults. "node-agent info" prints the
# current settings and their sources. /usr/share/doc/clusteros/reference.md describes the settings.
# The cluster key is in its own file, /etc/clusteros/cluster.key (mode 0600).

# Preferred name of this node. The cluster makes it unique. Default: the host name.
#name: atlas

# Name of the cluster, used only if this node creates it.
#clusterName: lab

# Address to listen on. Default: the current tailnet address.
#bind: 100.64.0.1:7443

# Addresses of peers outside the tailnet.
#peers: []

# Labels for people and for SLURM partitions.
#tags: {}

# workstation or laptop, if somebody sits at this machine.
#kind: auto

#dataDir: /var/lib/clusteros
#clusterKey: /etc/clusteros/cluster.key

# When to create a cluster: auto (if no peers are found), join (never) or expect:N (when N nodes are present).
#bootstrap: auto

#admin:
#  socket: /run/clusteros/agent.sock

# Listen address for the web page, /metrics and /healthz.
#http:
#  enabled: auto
#  bind: 127.0.0.1:7480

#integrations:
#  tailscale:
#    enabled: auto
#    socket: /run/tailscale/tailscaled.sock
#    tag: tag:cluster
#    requireTag: true
#  slurm:
#    enabled: auto
#    accounting: false
#    fifo: false
#  home:
#    replicated: false
#  packages:
#    mpi: false
#  k3s:
#    enabled: auto
