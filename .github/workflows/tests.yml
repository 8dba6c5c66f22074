# The checks and tests that every change must pass; see CONTRIBUTING.md.
name: Tests
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency:
  group: tests-${{ github.ref }}
  cancel-in-progress: true
jobs:
  npm:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        script:
          - check
          - test
          # The long tests include most cases with all their versions on the reference.
          - test:long -- --shard=1/4
          - test:long -- --shard=2/4
          - test:long -- --shard=3/4
          - test:long -- --shard=4/4
          - mutants -- --bugs known --own
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      # The test of the archive runs the example for go test.
      - uses: actions/setup-go@v6
        if: startsWith(matrix.script, 'test:long')
        with:
          go-version: '1.27'
          cache: false
      - run: npm run ${{ matrix.script }}
