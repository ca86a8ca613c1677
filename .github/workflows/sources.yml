# Fails when Debian has a newer source of SLURM or PMIx than the published release, for example after a security fix.
name: sources
on:
  schedule:
    - cron: '43 5 * * *'
  workflow_dispatch:
permissions:
  contents: read
  pages: read
jobs:
  slurm:
    if: github.event.repository.has_pages
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    container: debian:13
    steps:
      - run: apt-get update && apt-get install --yes ca-certificates curl git make
      - uses: actions/checkout@v4
      - run: git config --global safe.directory "$PWD" && make node_modules/.installed
      - id: pages
        uses: actions/configure-pages@v5
      - run: node_modules/.bin/node deploy/slurm/check.ts
        env:
          URL: ${{ steps.pages.outputs.base_url }}
