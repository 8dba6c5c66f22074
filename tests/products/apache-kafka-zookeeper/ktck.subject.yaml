schemaVersion: 1
name: Apache Kafka (subject file)
version: 3.9.2
language: Java
source: https://github.com/apache/kafka
kind: broker
derivedFrom: 3.9.2
launch:
  argv: [../apache-kafka-cluster/start]
  ports: [peer]
  env: { RELEASE: 3.9.2 }
  readyTimeoutMs: 300000
  stopTimeoutMs: 60000
zookeeper:
  argv: [../apache-kafka-cluster/start]
  env: { RELEASE: 3.9.2 }
  readyTimeoutMs: 300000
topology:
  nodes: [1, 2, 3, 4, 5]
  controllers: [1, 3]
  kraft: true
control: [restart, kill, pause, wipe, partition, config, dataDir, remoteDir]
claims:
  profiles: [protocol, disk, apache]
  release: 3.9.2
