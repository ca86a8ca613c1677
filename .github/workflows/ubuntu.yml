# Runs the one line, a user's job and "clusterctl leave" on real Ubuntu machines, for which the tests have only a stand-in.
name: ubuntu
on:
  schedule:
    - cron: '29 3 * * 1'
  workflow_dispatch:
permissions:
  contents: read
env:
  URL: http://127.0.0.1:8000
jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: debian:13
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install --yes ca-certificates git gpg gpg-agent make zstd
      - uses: actions/checkout@v4
      - uses: actions/cache@v4
        with:
          path: build/slurm
          key: slurm-${{ github.run_id }}
          restore-keys: slurm-
      - run: |
          git config --global safe.directory "$PWD"
          gpg --batch --passphrase '' --quick-generate-key trial ed25519 sign never
          (umask 077; gpg --armor --export-secret-keys trial >/run/signing.key)
          make release VERSION=0.0.1 SIGNING_KEY=/run/signing.key IMAGE=0 ARCH=amd64 RELEASE=0
      - uses: actions/upload-artifact@v4
        with: { name: release, path: dist/release, retention-days: 1 }
  lab:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-22.04, ubuntu-24.04, ubuntu-latest]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 30
    steps:
      - uses: actions/download-artifact@v4
        with: { name: release }
      - name: Run the one line
        run: |
          sudo systemd-run python3 -m http.server --bind 127.0.0.1 --directory "$PWD" 8000
          address=$(ip -json route get 1.1.1.1 | jq -r '.[0].prefsrc')
          # Standard output has the ticket for the next machine.
          curl -fsSL --retry 5 --retry-connrefused "$URL/install.sh" | sudo sh -s init --no-tailscale --address "$address" --yes >/dev/null
      - name: Run a job as a new user
        run: |
          ssh-keygen -q -t ed25519 -N '' -f key
          sudo clusterctl user add ada --ssh-key key.pub
          ssh -i key -o StrictHostKeyChecking=no ada@localhost bash -ex <<'END'
          sbatch --wait --output out --wrap 'id -un'
          grep -x ada out
          timeout 60 sh -c 'until sacct | grep COMPLETED; do sleep 2; done'
          END
          sudo clusterctl wait --for healthy
      - run: sudo clusterctl leave --yes
      - if: failure()
        run: sudo journalctl --no-pager --lines 2000
