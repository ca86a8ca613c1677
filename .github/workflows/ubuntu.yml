# Follows the README on real Ubuntu machines, for which the tests have only a stand-in.
name: ubuntu
on:
  schedule:
    - cron: '29 3 * * 1'
  workflow_dispatch:
permissions:
  contents: read
defaults:
  run: { shell: bash }
jobs:
  lab:
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-22.04, ubuntu-24.04, ubuntu-latest]
        # The runners have MySQL, beside which the accounting cannot be installed.
        mysql: [keep, purge]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - if: matrix.mysql == 'purge'
        run: sudo apt-get purge --yes 'mysql-server*' 'mysql-client*'
      - name: Run "make serve", and the line that it prints
        run: |
          sudo --preserve-env=PATH make serve 2>&1 | tee "$RUNNER_TEMP/serve.log" &
          until line=$(grep -s '^f=.* init$' "$RUNNER_TEMP/serve.log"); do sleep 5; kill -0 $!; done
          # Standard output has the ticket for the next machine.
          sudo bash -c "$line --no-tailscale --yes" >/dev/null
      - name: Run a job as a new user
        run: |
          ssh-keygen -q -t ed25519 -N '' -f key
          sudo clusterctl user add ada --ssh-key key.pub
          ssh -i key -o StrictHostKeyChecking=no ada@localhost "sbatch --wait --output out --wrap 'id -un' && grep -x ada out"
          sudo clusterctl wait --for healthy
          sudo clusterctl doctor test
      - if: matrix.mysql == 'purge'
        run: timeout 60 sh -c 'until sudo sacct --allusers | grep COMPLETED; do sleep 2; done'
      - run: sudo clusterctl leave --yes
      - if: matrix.mysql == 'keep'
        run: mysqld --version | grep -v MariaDB
      - if: failure()
        run: sudo journalctl --no-pager --lines 2000
