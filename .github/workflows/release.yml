# Attaches the archives to the release of a tag such as v0.2.0; see CONTRIBUTING.md.
name: Release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
defaults:
  run:
    shell: bash
jobs:
  archive:
    strategy:
      matrix:
        include:
          - { arch: x64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: The tag names the version of the package
        run: test "$GITHUB_REF_NAME" = "v$(node --print 'require("./package.json").version')"
      - run: npm run archive -- --out "$RUNNER_TEMP/archive"
      - name: The archive tests a broker on this platform
        working-directory: ${{ runner.temp }}
        run: |
          mkdir kit
          tar -xzf archive/*.tar.gz -C kit --strip-components=1
          kit/bin/ktck init broker
          kit/bin/ktck run --select records/codecs
      - uses: actions/upload-artifact@v7
        with:
          name: linux-${{ matrix.arch }}
          path: ${{ runner.temp }}/archive
  release:
    needs: archive
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
      - run: sha256sum --check ./*.sha256
      - name: Create the release unless it exists, and attach the archives
        run: |
          if gh release view "$GITHUB_REF_NAME"; then
            gh release upload "$GITHUB_REF_NAME" ./kafka-tck-* --clobber
          else
            gh release create "$GITHUB_REF_NAME" ./kafka-tck-* --verify-tag --generate-notes
          fi
