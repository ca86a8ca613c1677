# Publishes a tag: the apt repository on GitHub Pages, and the image under Releases. docs/publish.md has the setup.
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
  faults:
    uses: ./.github/workflows/faults.yml
  boot:
    strategy:
      fail-fast: false
      matrix:
        file: [boot-chain, import-settings, install, kernel-fallback, release, stick, wifi]
    uses: ./.github/workflows/test.yml
    with:
      name: vm-${{ matrix.file }}
      command: make test-vm ONLY=${{ matrix.file }}
  release:
    needs: [test, faults, boot]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: write
      pages: read
    container:
      image: debian:13
      options: --privileged --init
    defaults:
      run: { shell: bash }
    env:
      GH_REPO: ${{ github.repository }}
    steps:
      - run: apt-get update && apt-get install --yes ca-certificates gh git make zstd
      - uses: actions/checkout@v4
        with: { persist-credentials: false }
      - id: pages
        uses: actions/configure-pages@v5
      - run: git config --global safe.directory "$PWD" && make node_modules/.installed
      # The build names its results after their sources, so an old cache is never used by mistake.
      - uses: actions/cache@v4
        with:
          path: build/slurm
          key: slurm-${{ github.run_id }}
          restore-keys: slurm-
      - name: Get the earlier versions
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          mkdir -p dist/release
          latest=$(gh release list --exclude-drafts --exclude-pre-releases --limit 1 --json tagName --jq '.[].tagName')
          [ -z "$latest" ] || gh release download "$latest" --pattern pages.tar --output - | tar -x -C dist/release
      - name: Build
        env:
          URL: ${{ steps.pages.outputs.base_url }}
          IMAGE_URL: ${{ github.server_url }}/${{ github.repository }}/releases/download/${{ github.ref_name }}
          SIGNING_SECRET: ${{ secrets.RELEASE_SIGNING_KEY }}
        run: |
          (umask 077; printenv SIGNING_SECRET >/run/signing.key)
          unset SIGNING_SECRET
          make release VERSION="${GITHUB_REF_NAME#v}" SIGNING_KEY=/run/signing.key
          # Pages takes 1 GB in all.
          mkdir dist/assets
          mv dist/release/*.raw.gz dist/assets
          cp dist/release/SHA256SUMS dist/release/SHA256SUMS.sig dist/assets
          tar -cf dist/assets/pages.tar -C dist/release .
      - uses: actions/upload-pages-artifact@v3
        with: { path: dist/release }
      - name: Publish the image
        env:
          GH_TOKEN: ${{ github.token }}
          URL: ${{ steps.pages.outputs.base_url }}
        run: |
          gh release create "$GITHUB_REF_NAME" dist/assets/* --verify-tag \
            --notes "On the first machine, as root: \`curl -fsSL $URL/install.sh | sh -s init\`"
  pages:
    needs: release
    runs-on: ubuntu-24.04
    permissions:
      pages: write
      id-token: write
    environment: github-pages
    steps:
      - uses: actions/deploy-pages@v4
