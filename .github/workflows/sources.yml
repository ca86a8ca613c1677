# Fails when a part that we ship (src/model/shipped.ts) has a newer version, is near its end of support, or when a library has an advisory.
name: sources
on:
  schedule:
    - cron: '43 5 * * *'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  parts:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    container: debian:13
    steps:
      - run: apt-get update && apt-get install --yes ca-certificates curl git make npm
      - uses: actions/checkout@v4
      - run: git config --global safe.directory "$PWD" && make node_modules/.installed
      - run: node_modules/.bin/node deploy/release/check-sources.ts
      - if: ${{ !cancelled() }}
        run: npm audit --omit=dev
