# yaml-language-server: $schema=../docs/config.schema.json
# The configuration of a small lab. Check it with "clusterctl config diff -f cluster.yaml", and apply it with "clusterctl config apply".
# What this file leaves out gets its default, and "apply" asks first if that is a change. "clusterctl config show" prints all fields.

users:
  - name: ada
    groups: [sudo]
    # sshKeys: [ssh-ed25519 AAAA... ada@laptop]
  - name: bob
    maxGpus: 2

packages:
  # A new cluster has these for MPI.
  - openmpi-bin
  - libopenmpi-dev
  - libpmix-dev
  - gcc
  - g++
  # The lab's own.
  - htop
  - { name: nvtop, tags: { gpu: a100 } }

members:
  atlas: { tags: { gpu: a100 } }
  borea: { tags: { kind: workstation } }

slurm:
  partitions:
    - { name: main, default: true }
    - { name: gpu, tags: { gpu: a100 }, maxTime: "2-00:00:00" }
  accounting: { enabled: true } # as in a new cluster

shares:
  - { tags: { kind: workstation }, desktopCores: 4 }

home: { storage: replicated } # as in a new cluster
# backup: { repository: "sftp:lab@nas:backup" } # replaces the automatic backup

access:
  - { who: ada@example.com, role: administrator }

upgrade: { schedule: Sun 03:00, timeZone: Europe/Berlin }
