name: test
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      name: { type: string, required: true }
      command: { type: string, required: true }
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.command && 360 || 90 }}
    # The tests create network namespaces, control groups and loop devices. An overlay cannot keep its changes on the container's own one.
    container:
      image: debian:13
      options: --privileged --init --cgroupns=host
      volumes: ['/dev:/dev', '/tmp']
    steps:
      - run: apt-get update && apt-get install --yes ca-certificates git make zstd
      # The upgrade tests build the packages of earlier commits.
      - uses: actions/checkout@v4
        with: { fetch-depth: 0 }
      - uses: actions/setup-go@v5
        with: { go-version: '1.27', cache: false }
      - run: git config --global safe.directory "$PWD" && ln -s "$(go env GOROOT)" /usr/local/go
      # The container has the runner's kernel, on which Ubuntu 24.04 keeps ordinary users from creating user namespaces.
      - run: f=/proc/sys/kernel/apparmor_restrict_unprivileged_userns; [ ! -e $f ] || echo 0 >$f
      # Each run saves a new cache, so that an unfinished compilation continues.
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cache/clusteros/builds
            ~/.cache/clusteros/k3s
            ~/.cache/clusteros/kernel
            ~/.cache/clusteros/slurm
            ~/.cache/clusteros/tailnet
            ~/.cache/go-build
          key: programs-${{ inputs.name || 'ci' }}-${{ github.run_id }}
          restore-keys: programs-${{ inputs.name || 'ci' }}-
      - if: inputs.command
        run: .ci/install
      - run: ${{ inputs.command || '.ci/run' }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ inputs.name || 'ci' }}
          path: |
            build/soak
            build/test-logs
