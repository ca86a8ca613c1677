# Runs all faults, the soaks and the mutants every week, and before a release.
name: faults
on:
  schedule:
    - cron: '17 1 * * 6'
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  faults:
    strategy:
      fail-fast: false
      matrix:
        area: [boot, consensus, copies, files, formats, harness, k3s, package, people, pods, setup, simulation, slurm, tailnet, thirty]
    uses: ./.github/workflows/test.yml
    with:
      name: faults-${{ matrix.area }}
      command: make test-faults ONLY=${{ matrix.area }}
  soak:
    strategy:
      fail-fast: false
      matrix:
        cluster: [plain, sites, storage, copies, copies-tailnet, copies-debian12]
        include:
          - { cluster: sites, caches: k3s }
          - { cluster: storage, caches: k3s }
          # Long enough for each of its faults.
          - { cluster: copies, minutes: 270 }
    uses: ./.github/workflows/test.yml
    with:
      name: soak-${{ matrix.cluster }}
      # Each run has another seed, which the soak prints.
      command: >-
        ${{ matrix.caches && format('make caches ONLY={0} &&', matrix.caches) || '' }}
        make soak CLUSTER=${{ matrix.cluster }} MINUTES=${{ matrix.minutes || 120 }} SEED=${{ github.run_number }}
  mutants:
    uses: ./.github/workflows/test.yml
    with:
      name: mutants
      command: make mutants
