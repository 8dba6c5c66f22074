schemaVersion: 1
name: kfake
version: 01f206a7e32c
language: Go
source: https://github.com/twmb/franz-go/tree/master/pkg/kfake
kind: broker
launch:
  argv: [./start]
  ports: [second, third]
  readyTimeoutMs: 600000
control: [kill, restart]
config:
  auto.create.topics.enable: auto.create.topics.enable
  group.consumer.heartbeat.interval.ms: group.consumer.heartbeat.interval.ms
  group.consumer.session.timeout.ms: group.consumer.session.timeout.ms
  group.max.session.timeout.ms: group.max.session.timeout.ms
  group.max.size: group.max.size
  group.min.session.timeout.ms: group.min.session.timeout.ms
  max.incremental.fetch.session.cache.slots: max.incremental.fetch.session.cache.slots
  num.partitions: num.partitions
  offsets.retention.check.interval.ms: offsets.retention.check.interval.ms
  offsets.retention.minutes: offsets.retention.minutes
  transaction.max.timeout.ms: transaction.max.timeout.ms
  transactional.id.expiration.ms: transactional.id.expiration.ms
waits:
  retentionMs: 500
  compactionMs: 500
claims:
  profiles: [protocol]
