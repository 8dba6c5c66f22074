schemaVersion: 1
name: my-cluster
version: 0.3.0
kind: broker
launch:
  argv: [./start-node]
  ports: [peer]
  readyTimeoutMs: 60000
topology:
  nodes: [3]
  controllers: [1, 3]
  reuse: true
control: [restart, kill, pause, wipe, powerLoss, partition, config]
waits:
  failoverMs: 20000
  retentionMs: 5000
  compactionMs: 5000
claims:
  profiles: [protocol, isr]
