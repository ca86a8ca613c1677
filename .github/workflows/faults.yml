name: faults
on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  areas:
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        working-directory: test/faults
        run: echo "names=$(jq -cn '$ARGS.positional' --args -- simulation *)" >>"$GITHUB_OUTPUT"
  faults:
    needs: areas
    strategy:
      fail-fast: false
      matrix:
        area: ${{ fromJSON(needs.areas.outputs.names) }}
    uses: ./.github/workflows/test.yml
    with:
      name: ${{ matrix.area }}
      command: deploy/dev/install-packages --for 'the faults' docker-registry mariadb-server prometheus slurmdbd && make test-faults ONLY=${{ matrix.area }}
