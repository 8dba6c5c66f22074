zookeeper:
  addresses: [127.0.0.1:2181]
  start: docker compose up --detach --no-deps zookeeper
  stop: docker compose stop zookeeper
