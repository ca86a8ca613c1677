name: release
on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+']
permissions:
  contents: read
concurrency: release
jobs:
  test:
    uses: ./.github/workflows/test.yml
    with:
      name: ci
      # Unlike .ci/run, this has the time to compile k3s, so no journey is left out.
      command: make test test-e2e
  release:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:13
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install --yes ca-certificates git make openssh-client rsync
      - uses: actions/checkout@v4
      - run: git config --global safe.directory "$PWD" && make node_modules/.installed
      # The build names its results after their sources, so an old cache is never used by mistake.
      - uses: actions/cache@v4
        with:
          path: build/slurm
          key: slurm-${{ github.run_id }}
          restore-keys: slurm-
      - name: Build and publish
        env:
          URL: ${{ vars.RELEASE_URL }}
          TARGET: ${{ vars.RELEASE_TARGET }} # USER@HOST:FOLDER
          KNOWN_HOSTS: ${{ vars.RELEASE_KNOWN_HOSTS }}
          SSH_SECRET: ${{ secrets.RELEASE_SSH_KEY }}
          SIGNING_SECRET: ${{ secrets.RELEASE_SIGNING_KEY }}
          RSYNC_RSH: ssh -i /run/ssh.key -o UserKnownHostsFile=/run/known_hosts
        run: |
          (umask 077; printenv SSH_SECRET >/run/ssh.key; printenv SIGNING_SECRET >/run/signing.key; printenv KNOWN_HOSTS >/run/known_hosts)
          unset SSH_SECRET SIGNING_SECRET
          rsync --recursive --mkpath --exclude='*.raw.gz' "$TARGET/" dist/release/
          make release VERSION="${GITHUB_REF_NAME#v}" SIGNING_KEY=/run/signing.key
          rsync --recursive --delay-updates --delete-after dist/release/ "$TARGET/"
