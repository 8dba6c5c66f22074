# The meaning of each setting that has a page. Write it in your own words: copy no text of Apache Kafka.

# Topics
cleanup.policy: Whether old segments are deleted (`delete`), compacted to the latest record of each key (`compact`), or both.
compression.type: The codec in which batches are stored. `producer` keeps the codec of each batch; any other value makes the broker recompress.
compression.gzip.level: The level at which batches are compressed with gzip.
compression.lz4.level: The level at which batches are compressed with LZ4.
compression.zstd.level: The level at which batches are compressed with Zstandard.
delete.retention.ms: How long compaction keeps a tombstone, or the marker of an empty transaction, after first cleaning it.
file.delete.delay.ms: How long the files of a deleted segment stay on disk, so that running reads can finish.
flush.messages: The log is synced to disk after this many records.
flush.ms: The log is synced to disk when this much time has passed since the last sync.
follower.replication.throttled.replicas: The replicas whose fetching as followers counts against the replication throttle.
leader.replication.throttled.replicas: The replicas whose sending as leaders counts against the replication throttle.
index.interval.bytes: The offset index gets an entry whenever more than this many bytes were appended since the last one.
internal.segment.bytes: Overrides `segment.bytes` without its lower limit. It is meant for tests.
local.retention.bytes: How many bytes of a tiered partition stay on the local disk. -2 uses `retention.bytes`.
local.retention.ms: How long segments of a tiered partition stay on the local disk. -2 uses `retention.ms`.
max.compaction.lag.ms: A log becomes eligible for compaction when an uncompacted record is this old, whatever its dirty ratio.
min.compaction.lag.ms: Records that are younger than this are not compacted.
min.cleanable.dirty.ratio: The share of uncompacted bytes above which the cleaner picks a log.
max.message.bytes: The size limit of one batch, after compression. A larger one gets MESSAGE_TOO_LARGE.
message.timestamp.type: Whether records keep the timestamp of the producer (`CreateTime`) or get that of the broker (`LogAppendTime`).
message.timestamp.after.max.ms: How far the timestamp of a record may be ahead of the broker's clock.
message.timestamp.before.max.ms: How far the timestamp of a record may be behind the broker's clock.
message.timestamp.difference.max.ms: How far the timestamp of a record may differ from the broker's clock in either direction.
message.downconversion.enable: Whether the broker converts batches to an older format for old consumers.
message.format.version: The message format in which the broker stores records.
min.insync.replicas: The smallest ISR with which a partition accepts writes with acks=all. Below it they get NOT_ENOUGH_REPLICAS. It is not the number of acknowledgements, because acks=all always waits for the whole ISR.
preallocate: Whether a new segment file gets its full size at once.
remote.storage.enable: Whether closed segments of the topic are copied to the remote tier.
remote.log.copy.disable: Stops copying to the remote tier. Segments that are already there stay readable.
remote.log.delete.on.disable: Allows turning tiering off, which deletes the remote segments.
retention.bytes: The oldest segments of a partition are deleted as long as this many bytes remain. -1 means no limit.
retention.ms: A segment is deleted when its newest record is older than this. -1 means no limit.
segment.bytes: The log rolls a new segment before the active one would exceed this size.
segment.index.bytes: The size limit of each index file. A full index rolls the segment.
segment.ms: The log rolls a new segment when the active one spans more than this time.
segment.jitter.ms: The limit of a random time that is subtracted from `segment.ms`, so that partitions do not all roll at once.
unclean.leader.election.enable: Whether a replica outside the ISR may become leader when no in-sync replica is available. Acknowledged records can then be lost.

# Nodes and connections
node.id: The id of this broker or controller in KRaft mode.
broker.id: The id of this broker in ZooKeeper mode.
broker.rack: The rack or zone of the broker. Replicas are spread across racks.
reserved.broker.max.id: The highest broker id that can be configured. Generated ids are above it.
listeners: The addresses on which the node accepts connections, each with a name.
advertised.listeners: The addresses that clients and other brokers are told to connect to.
listener.security.protocol.map: The security protocol of each listener name.
background.threads: The number of threads for periodic tasks.
num.io.threads: The number of request handler threads.
num.network.threads: The number of threads that read and write the sockets of a listener.
queued.max.requests: The capacity of the request queue. When it is full, the broker stops reading requests.
queued.max.request.bytes: The broker stops reading requests while the queued ones take this many bytes.
socket.request.max.bytes: The size limit of a request. A larger one closes the connection.
connections.max.idle.ms: A connection that is idle for this long is closed.
max.connections: The limit of open connections. Further ones wait.
max.connections.per.ip: The limit of open connections from one address. Further ones are closed.
max.connections.per.ip.overrides: Overrides `max.connections.per.ip` for individual hosts.
max.connection.creation.rate: How many new connections the broker accepts per second.
request.timeout.ms: How long the sender of a request waits for the response.
max.incremental.fetch.session.cache.slots: How many fetch sessions the broker keeps.
max.request.partition.size.limit: The most partitions in one response to DescribeTopicPartitions.

# Topics and controllers
auto.create.topics.enable: Whether a Metadata request for an unknown topic creates it.
delete.topic.enable: Whether topics can be deleted.
num.partitions: The number of partitions of a topic that is created without one.
default.replication.factor: The replication factor of a topic that is created without one.
create.topic.policy.class.name: A Java class that can reject the creation of topics.
alter.config.policy.class.name: A Java class that can reject changes of settings.
auto.leader.rebalance.enable: Whether the controller periodically moves leadership back to the preferred replicas.
leader.imbalance.check.interval.seconds: How often the controller looks for partitions that their preferred replica does not lead.
leader.imbalance.per.broker.percentage: The share of a broker's preferred partitions that others may lead before leadership is moved back.
unclean.leader.election.interval.ms: How often the controller tries unclean elections for partitions without a leader.
broker.heartbeat.interval.ms: How often a broker sends a heartbeat to the KRaft controller.
broker.session.timeout.ms: The KRaft controller fences a broker after this long without a heartbeat.
controller.quorum.voters: The ids and addresses of the controllers of a static quorum.
controller.quorum.election.timeout.ms: How long a candidate waits for a majority before it tries again.
controller.quorum.election.backoff.max.ms: The longest pause between two attempts to be elected.
controller.quorum.fetch.timeout.ms: A voter starts an election after this long without a successful Fetch. A leader resigns if a majority has not fetched for one and a half times as long.
metadata.log.dir: The directory of the metadata log. By default it is the first of `log.dirs`.
metadata.log.max.record.bytes.between.snapshots: A snapshot of the metadata is written after this many bytes of new records.
metadata.log.max.snapshot.interval.ms: A snapshot of the metadata is written when a change has been without one for this long.
metadata.max.retention.bytes: Old snapshots and segments of the metadata log are deleted when together they exceed this size.
metadata.max.retention.ms: Old snapshots and segments of the metadata log are deleted at this age.
inter.broker.protocol.version: The release whose requests brokers send to each other in ZooKeeper mode.
zookeeper.session.timeout.ms: ZooKeeper expires the session of a broker after this long without contact. The broker then leaves the cluster.
zookeeper.metadata.migration.enable: Whether the node takes part in a migration from ZooKeeper to KRaft.

# Replication
replica.lag.time.max.ms: The leader removes a follower from the ISR when it has not caught up for this long.
num.replica.fetchers: The number of fetchers with which a follower replicates from each other broker.
replica.fetch.backoff.ms: How long a follower waits after an error before it fetches the partition again.
replica.fetch.max.bytes: The limit for one partition in the Fetch of a follower.
replica.fetch.response.max.bytes: The limit for the whole response to the Fetch of a follower.
replica.fetch.min.bytes: The number of bytes for which the Fetch of a follower waits.
replica.fetch.wait.max.ms: How long the Fetch of a follower waits at the leader.
replica.socket.timeout.ms: How long a follower waits for a response of the leader.
replica.selector.class: A Java class that chooses the replica from which a consumer reads, for example by rack.
follower.fetch.last.tiered.offset.enable: Whether an empty follower starts after the last offset in the remote tier, instead of at the leader's first local one.

# Storage
log.dirs: The directories in which the broker stores its replicas.
cordoned.log.dirs: The log directories that get no new replicas.
log.cleaner.threads: The number of threads that compact logs.
log.cleaner.backoff.ms: How long the cleaner sleeps when no log needs compaction.
log.cleaner.dedupe.buffer.size: The memory for the offset maps of all cleaner threads. It limits the number of keys in one cleaning pass.
log.cleaner.io.buffer.load.factor: How full an offset map may get.
log.cleaner.io.buffer.size: The memory for the read and write buffers of all cleaner threads.
log.cleaner.io.max.bytes.per.second: The limit for the reads and writes of the cleaner together.
log.flush.scheduler.interval.ms: How often the broker checks whether a log is due to be synced.
log.flush.start.offset.checkpoint.interval.ms: How often the log start offsets are written to their checkpoint file.
log.retention.check.interval.ms: How often the broker looks for segments to delete.
log.retention.minutes: The default of `retention.ms` in minutes. It applies if `log.retention.ms` is not set.
log.retention.hours: The default of `retention.ms` in hours. It applies if neither `log.retention.ms` nor `log.retention.minutes` is set.
log.roll.hours: The default of `segment.ms` in hours. It applies if `log.roll.ms` is not set.
log.roll.jitter.hours: The default of `segment.jitter.ms` in hours. It applies if `log.roll.jitter.ms` is not set.
remote.log.storage.system.enable: Whether the broker supports tiered storage.
remote.fetch.max.wait.ms: How long a Fetch waits for a read from the remote tier.

# Groups
group.initial.rebalance.delay.ms: How long the first rebalance of an empty classic group waits for more members.
group.min.session.timeout.ms: The shortest session timeout that a member of a classic group may ask for.
group.max.session.timeout.ms: The longest session timeout that a member of a classic group may ask for.
group.max.size: The most members of a classic group.
group.consumer.max.size: The most members of a group with the consumer protocol.
group.consumer.assignors: The assignors that the coordinator offers. The first is the default.
group.consumer.migration.policy: In which directions a group with members may change between the classic and the consumer protocol.
group.consumer.session.timeout.ms: A member with the consumer protocol is removed after this long without a heartbeat.
consumer.heartbeat.interval.ms: How often the members of this group are told to send heartbeats.
consumer.assignment.interval.ms: The shortest time between two computations of the assignment of this group.
offset.metadata.max.bytes: The size limit of the string that is committed with an offset.
offsets.commit.timeout.ms: How long a commit waits for the replicas of `__consumer_offsets`.
offsets.retention.minutes: How long committed offsets are kept after their group has become empty.
offsets.retention.check.interval.ms: How often the coordinator looks for expired offsets.
offsets.topic.num.partitions: The number of partitions of `__consumer_offsets`. It decides which broker coordinates a group.
offsets.topic.replication.factor: The replication factor of `__consumer_offsets`. With fewer brokers the topic is not created, and groups have no coordinator.
offsets.topic.segment.bytes: The segment size of `__consumer_offsets`.

# Producers and transactions
producer.id.expiration.ms: A partition forgets a producer that has not written for this long, unless it has an open transaction.
producer.id.expiration.check.interval.ms: How often the broker looks for expired producers.
transaction.max.timeout.ms: The longest transaction timeout that a producer may ask for.
transaction.partition.verification.enable: Whether a leader asks the coordinator if a partition belongs to the transaction before it appends.
add.partitions.to.txn.retry.backoff.max.ms: How long a leader retries adding a partition while the previous transaction is still completing.
transaction.state.log.num.partitions: The number of partitions of `__transaction_state`. It decides which broker coordinates a transactional id.
transaction.state.log.replication.factor: The replication factor of `__transaction_state`.
transaction.state.log.min.isr: The `min.insync.replicas` of `__transaction_state`.
transaction.state.log.segment.bytes: The segment size of `__transaction_state`.
transactional.id.expiration.ms: The coordinator forgets a transactional id that has not been used for this long.

# Security and quotas
authorizer.class.name: The Java class that authorizes requests. Without one, every request is allowed.
ssl.client.auth: Whether a TLS listener requires, requests or ignores client certificates.
ssl.principal.mapping.rules: Rules that turn the distinguished name of a client certificate into a user name.
sasl.jaas.config: The login module of a SASL mechanism, with its options and credentials.
sasl.mechanism.inter.broker.protocol: The SASL mechanism with which brokers authenticate to each other.
sasl.mechanism.controller.protocol: The SASL mechanism with which nodes authenticate to controllers.
sasl.oauthbearer.jwks.endpoint.url: Where the broker gets the keys with which it verifies OAuth tokens.
sasl.oauthbearer.jwks.endpoint.refresh.ms: How often the broker reloads the keys for OAuth tokens.
sasl.server.callback.handler.class: A Java class that verifies the credentials of a SASL mechanism.
sasl.server.max.receive.size: The size limit of a request before authentication is complete.
connections.max.reauth.ms: A SASL connection has to authenticate again within this time. 0 means never.
connection.failed.authentication.delay.ms: How long the broker waits before it closes a connection whose authentication failed.
delegation.token.secret.key: The secret with which delegation tokens are signed. Without it they are disabled.
delegation.token.expiry.time.ms: How long a delegation token is valid unless it is renewed.
delegation.token.max.lifetime.ms: The age beyond which a delegation token cannot be renewed.
delegation.token.expiry.check.interval.ms: How often expired delegation tokens are removed.
password.encoder.secret: The secret with which dynamic passwords are encrypted in ZooKeeper.
client.quota.callback.class: A Java class that decides which quota applies to a client.
quota.window.num: The number of windows over which the rate of a client is measured.
quota.window.size.seconds: The length of each window over which the rate of a client is measured.
controller.quota.window.num: The number of windows over which created and deleted partitions are counted for a quota.
controller.quota.window.size.seconds: The length of each window over which created and deleted partitions are counted for a quota.

# Clients
acks: 'When a write counts as done: `0` when it is sent, `1` when the leader has appended it, `all` when every in-sync replica has it.'
enable.idempotence: Whether the producer numbers its batches, so that the broker can discard the duplicates of retries.
transactional.id: The name under which a producer runs transactions. A new producer with the same name fences the old one.
max.in.flight.requests.per.connection: How many requests a producer sends without waiting for a response. With idempotence the limit is 5.
metadata.max.age.ms: A client refreshes its metadata after this time even without an error.
auto.offset.reset: Where a consumer starts if it has no committed offset, or if its offset is out of range.
isolation.level: Whether a consumer gets the records of open and aborted transactions (`read_uncommitted`) or not (`read_committed`).
session.timeout.ms: The coordinator removes a member of a classic group after this long without a heartbeat.
group.instance.id: Makes a consumer a static member, which keeps its partitions across a restart within its session timeout.
