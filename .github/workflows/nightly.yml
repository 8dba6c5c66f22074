# The slowest tests take a sample, which the commit's day chooses. Here all rows run, each night with a new seed.
name: All rows
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
    inputs:
      seed:
        description: The seed of a run to repeat
permissions:
  contents: read
env:
  KTCK_ALL_CASES: '1'
  KTCK_SEED: ${{ inputs.seed || github.run_number }}
jobs:
  npm:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - uses: actions/setup-go@v6
        with:
          go-version: '1.27'
          cache: false
      - name: All tests with KTCK_SEED=${{ env.KTCK_SEED }}
        run: npm test -- --project='*' --shard=${{ matrix.shard }}/8
  mutants:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm run mutants -- --own --jobs 4
  apache-kafka:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - run: npm run test:external -- --quick
  # Each script of tests/external has its turn once a week.
  external-scripts:
    runs-on: ubuntu-latest
    timeout-minutes: 300
    env:
      KTCK_ALL_CASES: '0'
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-go@v6
        with:
          go-version: '1.27'
      - uses: mamba-org/setup-micromamba@v3
      - run: sudo apt-get update && sudo apt-get install --yes kcat librdkafka-dev
      - run: npm run test:external -- --turn "$KTCK_SEED"
