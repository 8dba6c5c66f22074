schemaVersion: 1
name: my-cluster
version: 0.3.0
kind: broker
commands:
  addresses: [127.0.0.1:19091, 127.0.0.1:19092, 127.0.0.1:19093]
  build: docker compose build
  start: docker compose up --detach --no-deps $KTCK_NODE_NAME
  stop: docker compose stop --timeout 60 $KTCK_NODE_NAME && { [ $(docker wait $(docker compose ps --all --quiet $KTCK_NODE_NAME)) != 137 ] || exit 137; }
  kill: docker compose kill $KTCK_NODE_NAME
  pause: docker compose pause $KTCK_NODE_NAME
  resume: docker compose unpause $KTCK_NODE_NAME
  wipe: docker compose rm --force --volumes $KTCK_NODE_NAME && docker volume rm my-cluster_$KTCK_NODE_NAME
  hasData: docker compose run --rm --no-deps --entrypoint ls $KTCK_NODE_NAME -A /data | grep .
  isolate: docker network disconnect my-cluster_peers $(docker compose ps --all --quiet $KTCK_NODE_NAME)
  rejoin: docker network connect --alias $KTCK_NODE_NAME my-cluster_peers $(docker compose ps --all --quiet $KTCK_NODE_NAME)
  logs: docker compose logs --follow --since 2s --no-log-prefix $KTCK_NODE_NAME
  wait: docker wait $(docker compose ps --all --quiet $KTCK_NODE_NAME)
  reset: docker compose down --volumes --timeout 0
  readyTimeoutMs: 120000
services:
  # Creates the networks once, before all nodes start at the same time.
  project:
    start: docker compose create
    stop: docker compose down --volumes --timeout 0
topology:
  nodes: [3]
  reuse: true
waits:
  failoverMs: 30000
