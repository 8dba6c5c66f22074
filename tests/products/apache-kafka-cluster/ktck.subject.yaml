schemaVersion: 1
name: Apache Kafka cluster
version: 4.3.1
language: Java
source: https://github.com/apache/kafka
kind: broker
derivedFrom: 4.3.1
launch:
  argv: [./start]
  ports: [peer, replication]
  env: { RELEASE: 4.3.1, SHORT_WAITS: yes }
  readyTimeoutMs: 300000
  stopTimeoutMs: 60000
topology:
  nodes: [3]
  reuse: true
control: [restart, kill, pause, wipe, powerLoss, partition]
waits:
  failoverMs: 30000
  retentionMs: 10000
  compactionMs: 10000
claims:
  profiles: [protocol, isr]
  release: 4.3.1
