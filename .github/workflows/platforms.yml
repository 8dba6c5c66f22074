# The tests that need macOS or a container engine.
name: Platforms
on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: platforms-${{ github.ref }}
  cancel-in-progress: true
defaults:
  run:
    shell: bash
jobs:
  macos:
    runs-on: macos-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm test
      - run: npm test -- cli/reference-cluster.long.test.ts adapters/launch/cluster.long.test.ts
      - name: Test the reference on a volume that ignores letter case
        run: npm run ktck -- run reference-process --select 'protocol/similar-*'
      - name: Kill and pause the nodes of the example
        run: >-
          npm run ktck -- run --subject examples/cluster/ktck.subject.yaml
          --select guarantees/killed-leader --select guarantees/paused-leader
  compose:
    runs-on: ubuntu-latest
    timeout-minutes: 40
    defaults:
      run:
        shell: bash
        working-directory: tests/compose
    env:
      KTCK: ${{ github.workspace }}/cli/ktck.ts
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
        working-directory: .
      - run: node "$KTCK" init compose --wipe
      - name: Kill, pause, wipe and cut off nodes
        run: |
          node "$KTCK" run --out reports/faults --select guarantees/killed-leader \
            --select guarantees/paused-leader --select guarantees/empty-disk --select situations/links
          jq --exit-status '.summary.faults.partition > 0' reports/faults/report.json
      - name: A node that exits is reported with its output
        run: |
          sed -i "s/^  kafka-2:/&\n    entrypoint: [sh, -c, 'echo planted panic; exit 2']/" compose.yaml
          if node "$KTCK" doctor > reports/crash.txt 2>&1; then exit 1; fi
          grep 'ended with code 2' reports/crash.txt
          grep 'planted panic' reports/crash.txt
          git checkout compose.yaml
      - name: Nothing is left after an interruption
        run: |
          timeout --foreground --signal INT 60 node "$KTCK" run --out reports/interrupted || test $? = 124
          project=label=com.docker.compose.project=ktck-compose
          test -z "$(docker ps --all --quiet --filter "$project")"
          test -z "$(docker network ls --quiet --filter "$project")"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: compose
          path: tests/compose/reports
