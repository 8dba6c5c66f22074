schemaVersion: 1
name: Apache Kafka (subject file)
version: 4.3.1
language: Java
source: https://github.com/apache/kafka
kind: broker
derivedFrom: 4.3.1
launch:
  argv: [../apache-kafka-cluster/start]
  ports: [peer]
  env: { RELEASE: 4.3.1 }
  readyTimeoutMs: 300000
  stopTimeoutMs: 60000
topology:
  nodes: [1, 2, 3, 4, 5]
  controllers: [0, 1, 3]
  kraft: true
control: [restart, kill, pause, wipe, partition, config, dataDir, remoteDir]
claims:
  profiles: [protocol, disk, apache]
  release: 4.3.1
