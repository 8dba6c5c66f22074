# The purpose of each API and the meaning of its fields, for the API pages. Write them in your own words: copy no text of Apache Kafka.
# A key is the end of the path of a field (`Topics.Name`), optionally after `Request` or `Response`. The longest match counts, and the
# entries of an API come before the common ones. An API with a purpose alone has no meanings on its page.

common:
  ThrottleTimeMs: How long the client should pause because it exceeded a quota; otherwise 0.
  ErrorCode: The error of this entry, or of the whole request at the top level. 0 means success.
  ErrorMessage: A human-readable description of the error, or null.
  Request Topics: The topics that the request is about.
  Response Topics: The results, by topic.
  Request Partitions: The partitions of this topic.
  Response Partitions: The results, by partition.
  Responses: The results, by topic.
  Topic: The name of the topic.
  TopicName: The name of the topic.
  Topics.Name: The name of the topic.
  Responses.Name: The name of the topic.
  TopicId: The id of the topic. A topic that is deleted and created again gets a new one.
  Partition: The number of the partition.
  PartitionIndex: The number of the partition.
  PartitionIndexes: The numbers of the partitions.
  TimeoutMs: How long the broker may wait for the operation before it responds.
  ValidateOnly: If true, the request is validated and nothing is changed.
  ClusterId: The id of the cluster.
  NodeId: The id of the broker.
  BrokerId: The id of the broker.
  Host: The advertised host name.
  Port: The advertised port.
  Rack: The `broker.rack` of the broker, or null.
  RackId: The rack of the client.
  LeaderId: The broker id of the leader, or -1 if there is none or it is unknown.
  LeaderEpoch: The current leader epoch of the partition.
  CurrentLeaderEpoch: The leader epoch that the sender knows. An older one gets FENCED_LEADER_EPOCH, a newer one UNKNOWN_LEADER_EPOCH; -1 skips the check.
  CurrentLeader: The leader as this broker knows it, so that a client at the wrong broker can switch without a Metadata request.
  NodeEndpoints: The addresses of the brokers named in CurrentLeader.
  ReplicaId: The broker id of the follower that asks, or -1 for a client.
  IsolationLevel: 0 (read_uncommitted) sees records below the high watermark, 1 (read_committed) only those below the last stable offset.
  LogStartOffset: The first offset that the partition still has.
  IsInternal: Whether Kafka itself uses the topic, as it does `__consumer_offsets`.
  ReplicaNodes: The brokers that have a replica. The first is the preferred leader.
  IsrNodes: The in-sync replicas.
  OfflineReplicas: The replicas whose broker or log directory is offline.
  IncludeAuthorizedOperations: Whether to return what the client may do with each group.
  IncludeClusterAuthorizedOperations: Whether to return what the client may do with the cluster.
  AuthorizedOperations: One bit for each ACL operation that the client may perform on the group; -2147483648 if not requested.
  TopicAuthorizedOperations: One bit for each ACL operation that the client may perform on the topic; -2147483648 if not requested.
  ClusterAuthorizedOperations: One bit for each ACL operation that the client may perform on the cluster; -2147483648 if not requested.
  GroupId: The name of the group.
  MemberId: The id of the member in its group.
  GroupInstanceId: &instance The `group.instance.id` of a static member, otherwise null.
  InstanceId: *instance
  GenerationId: The generation that the member belongs to. Each rebalance starts a new one.
  GroupState: The state of the group, such as Stable or Empty.
  ProtocolType: The kind of group, such as `consumer` or `connect`.
  ProtocolName: The protocol that the coordinator chose. For consumers this is the assignor.
  Members: The members of the group.
  ClientId: The client id in the requests of the member.
  ClientHost: The address that the member connected from.
  CommittedOffset: The offset of the next record that the group will read.
  CommittedLeaderEpoch: The leader epoch of the last record that was consumed, or -1. It lets a consumer detect truncation.
  CommittedMetadata: An application-defined string, stored with the offset.
  TopicPartitions: The partitions, by topic.
  TopicPartitions.Partitions: The numbers of the partitions.
  TransactionalId: The `transactional.id` of the producer.
  ProducerId: The id that InitProducerId returned.
  ProducerEpoch: The epoch of the producer. An older epoch is fenced.
  TransactionState: The state of the transaction, such as Ongoing or CompleteCommit.
  Resources: The resources whose configuration the request is about.
  ResourceType: 2 topic, 4 broker, 8 broker logger, 16 client metrics, 32 group.
  ResourceName: The name of the resource. For a broker it is its id, or empty for the cluster-wide defaults.
  Configs.Name: The name of the setting.
  Configs.Value: The value as text. In a response it is null if the setting is sensitive.
  ReadOnly: Whether the setting cannot be changed at run time.
  IsSensitive: Whether the value is a secret and therefore withheld.
  ConfigSource: &source 'Where the value comes from: 1 the topic, 2 this broker (dynamic), 3 the cluster-wide default (dynamic), 4 the properties file, 5 the built-in default.'
  ControllerId: The id of the controller that sends the request.
  IsKRaftController: Whether the sender is a KRaft controller, during a migration from ZooKeeper.
  ControllerEpoch: The epoch of the sender. A broker that has seen a higher one responds with STALE_CONTROLLER_EPOCH.
  BrokerEpoch: The epoch of the broker's registration. One of an earlier registration gets STALE_BROKER_EPOCH.
  PartitionEpoch: The version of the partition's state. It rises with each change of leader or ISR.
  Isr: The in-sync replicas.
  Leader: The broker id of the leader, or -1.
  Replicas: The brokers that have a replica.
  AddingReplicas: The replicas that a running reassignment adds.
  RemovingReplicas: The replicas that a running reassignment removes.
  LeaderRecoveryState: 1 while the leader recovers from an unclean election, otherwise 0.
  TopicStates: The partitions, by topic.
  PartitionStates: The state of each partition.
  UngroupedPartitionStates: The state of each partition, in one flat list.
  PartitionStates.ControllerEpoch: &changer The epoch of the controller that last changed this state.
  UngroupedPartitionStates.ControllerEpoch: *changer
  PartitionErrors: The results, by partition.
  SecurityProtocol: 0 PLAINTEXT, 1 SSL, 2 SASL_PLAINTEXT, 3 SASL_SSL.

Produce:
  purpose: Appends record batches to partitions. A producer sends it to the leader of each partition, and gets the offset of the first record back.
  TransactionalId: The `transactional.id` if the batches belong to a transaction, otherwise null.
  Acks: 'When the broker responds: 0 never, 1 after the leader has appended, -1 after all in-sync replicas have the records.'
  TimeoutMs: How long the leader waits for the in-sync replicas with acks=-1. After a timeout the records stay in its log.
  TopicData: The records, by topic.
  TopicData.Name: The name of the topic.
  PartitionData: The records, by partition.
  Index: The number of the partition.
  Records: The records to append. From version 3 on this is exactly one batch.
  PartitionResponses: The results, by partition. Each partition succeeds or fails on its own.
  BaseOffset: The offset of the first appended record, or -1 after an error.
  LogAppendTimeMs: The timestamp that the broker gave the records if the topic uses LogAppendTime, otherwise -1.
  RecordErrors: The records that caused the whole batch to be rejected.
  BatchIndex: The position of the record in its batch.
  BatchIndexErrorMessage: Why this record is invalid.
Fetch:
  purpose: Reads record batches from partitions, starting at given offsets. Consumers use it, and so do followers and KRaft nodes to replicate a log. The broker can hold the request until enough data has arrived.
  MaxWaitMs: How long the broker may wait for MinBytes.
  MinBytes: The broker responds as soon as this many bytes of records are available.
  MaxBytes: The limit for the records of the whole response. The first batch is returned even if it is larger.
  Request SessionId: The fetch session to continue, or 0 for none.
  Response SessionId: The id of the fetch session, or 0 if the broker keeps none.
  SessionEpoch: 0 opens a session, -1 fetches without one or closes it. Within a session it rises by one with each request.
  Request Topics: The partitions to read, by topic. Within a session, only those that are new or changed.
  FetchOffset: The offset to read from. The response starts with the batch that contains it. From a follower it also confirms all earlier records.
  LastFetchedEpoch: The leader epoch of the last record that the follower has. The leader uses it to detect diverging logs.
  Request LogStartOffset: The log start offset of the follower, or -1 from a consumer.
  PartitionMaxBytes: The limit for the records of this partition, with the same exception as MaxBytes.
  ReplicaDirectoryId: The directory id of a replica of the metadata log.
  Request HighWatermark: The high watermark that a replica of the metadata log knows. If the leader has a higher one, it responds at once.
  ForgottenTopicsData: The partitions to remove from the session.
  RackId: The rack of the consumer, so that the leader can point it to a nearby replica.
  ClusterId: The cluster id that a KRaft node expects, or null.
  ReplicaState: Identifies a follower. It replaces the top-level ReplicaId.
  ReplicaEpoch: The broker epoch of the follower.
  HighWatermark: The offset below which all in-sync replicas have the log.
  LastStableOffset: The first offset of the oldest open transaction, but at most the high watermark.
  AbortedTransactions: With read_committed, the aborted transactions among the returned records. The consumer drops their records.
  ProducerId: The producer of the aborted transaction.
  FirstOffset: The first offset of that transaction. It ends at the producer's next abort marker.
  PreferredReadReplica: The broker that the consumer should fetch from instead, or -1.
  Records: The batches as they are stored. The last one may be cut off.
  DivergingEpoch: Set if the log of the follower has diverged. The follower truncates before it fetches again.
  DivergingEpoch.Epoch: The leader's highest epoch that is not above LastFetchedEpoch.
  DivergingEpoch.EndOffset: Where that epoch ends in the log of the leader.
  SnapshotId: Set if the offset is no longer in the metadata log. The replica loads this snapshot with FetchSnapshot.
  SnapshotId.EndOffset: The first offset that the snapshot does not cover.
  SnapshotId.Epoch: The epoch of the last record that the snapshot covers.
ListOffsets:
  purpose: Finds an offset in a partition, either the earliest, the latest, or the first at or after a timestamp. A consumer uses it when it has no committed offset, or seeks.
  Request Timestamp: A time in milliseconds, or -1 latest, -2 earliest, -3 the record with the highest timestamp, -4 earliest local, -5 latest in the remote tier, -6 the first that is not yet copied there.
  MaxNumOffsets: How many offsets to return at most.
  TimeoutMs: How long the broker may wait for a lookup in the remote tier.
  OldStyleOffsets: Offsets at segment boundaries, in descending order.
  Response Timestamp: The timestamp of the record that was found, or -1.
  Offset: The offset that was found, or -1 if no record matches.
  LeaderEpoch: The leader epoch at that offset, or -1.
Metadata:
  purpose: Returns the brokers of the cluster, and the leader and replicas of each partition. A client can ask any broker, and routes all other requests by the response.
  Request Topics: The topics to describe. Null means all topics; in version 0 an empty list does.
  AllowAutoTopicCreation: Whether a missing topic may be created, if `auto.create.topics.enable` also allows it.
  IncludeTopicAuthorizedOperations: Whether to return what the client may do with each topic.
  Brokers: The live brokers, with their addresses for the listener that received the request.
  ControllerId: The broker to send admin requests to, or -1. In KRaft mode it is any live broker, which forwards them.
ApiVersions:
  purpose: Returns the APIs and versions that a broker supports. A client sends it first on each connection, even before authentication, and then uses the highest version that both sides know.
  ClientSoftwareName: The name of the client library.
  ClientSoftwareVersion: The version of the client library.
  ApiKeys: The APIs of this listener.
  ApiKey: The number of the API.
  MinVersion: The lowest supported version.
  MaxVersion: The highest supported version.
  SupportedFeatures: The features that this node can run, such as `metadata.version`.
  Name: The name of the feature.
  FinalizedFeaturesEpoch: Rises when FinalizedFeatures may have changed; -1 if they are unknown.
  FinalizedFeatures: The feature levels that are active in the cluster.
  MaxVersionLevel: The active level.
  MinVersionLevel: The lowest active level. In KRaft mode it equals MaxVersionLevel.
  ZkMigrationReady: Whether this controller is configured for a migration from ZooKeeper.
OffsetForLeaderEpoch:
  purpose: Returns where a leader epoch ends in the log of the leader. Followers and consumers use it after a leader change to detect truncation.
  Request LeaderEpoch: The epoch whose end is requested.
  Response LeaderEpoch: The leader's highest epoch that is not above the requested one, or -1.
  EndOffset: The first offset after that epoch, or -1.

FindCoordinator:
  purpose: Returns the broker that coordinates a group or a transactional id. Any broker can be asked.
  Key: The group id or transactional id.
  KeyType: 0 group, 1 transactional id, 2 share partition.
  CoordinatorKeys: Several keys of the same type.
  Coordinators: The result for each key.
  NodeId: The broker id of the coordinator.
JoinGroup:
  purpose: Joins a group with the classic protocol; this is the first phase of a rebalance. The coordinator responds when all members have joined or the rebalance timeout has passed.
  SessionTimeoutMs: The coordinator removes the member after this long without a heartbeat.
  RebalanceTimeoutMs: How long the coordinator waits for this member to rejoin in a rebalance.
  Request MemberId: Empty for a new member, otherwise the id that the coordinator assigned.
  Response MemberId: The id of this member. With MEMBER_ID_REQUIRED, the id to join again with.
  Members.MemberId: The id of the member.
  Protocols: The protocols that the member supports, the preferred one first.
  Protocols.Name: The name of the protocol, such as `range`.
  Metadata: The member's data for the protocol. For a consumer it is its subscription.
  Reason: Why the member joins, for the log of the broker.
  GenerationId: The new generation.
  Leader: The id of the member that computes the assignment.
  SkipAssignment: Tells a restarted static leader not to compute a new assignment.
  Members: All members for the leader, empty for the others.
SyncGroup:
  purpose: Distributes the assignment of a classic group; this is the second phase of a rebalance. The leader sends the assignment, and each member gets its share.
  Assignments: The assignment of each member. Only the leader fills it.
  Assignment: The share of one member. For a consumer it lists its partitions.
Heartbeat:
  purpose: Keeps the session of a member of a classic group alive. The response is also how the member learns of a rebalance.
  ErrorCode: 0, or why the member has to rejoin, such as REBALANCE_IN_PROGRESS.
LeaveGroup:
  purpose: Removes members from a classic group, so that it rebalances without waiting for a session timeout.
  Request Members: The members to remove, by member id or instance id.
  Response Members: The result for each member.
  Reason: Why the member leaves, for the log of the broker.
ConsumerGroupHeartbeat:
  purpose: Joins, stays in and leaves a group with the consumer protocol (KIP-848). The coordinator computes the assignment, and moves each member towards it in its responses.
  Request MemberEpoch: The current epoch of the member. 0 joins, -1 leaves, -2 is a static member that leaves temporarily.
  Response MemberEpoch: The epoch to send from now on.
  RebalanceTimeoutMs: How long the member may take to revoke partitions; -1 if unchanged.
  SubscribedTopicNames: The topics that the member subscribes to; null if unchanged.
  SubscribedTopicRegex: An RE2 pattern for topics, which the coordinator evaluates; null if unchanged.
  ServerAssignor: The assignor that the member prefers; null if it has none, or if unchanged.
  Request TopicPartitions: The partitions that the member owns now; null if unchanged.
  HeartbeatIntervalMs: When to send the next heartbeat.
  Assignment: The partitions that the member may own; null if unchanged.
OffsetCommit:
  purpose: Stores the position of a group in some partitions. The coordinator writes it to `__consumer_offsets`.
  GenerationIdOrMemberEpoch: The generation or member epoch, which fences former members; -1 from a client that is not a member.
  RetentionTimeMs: How long to keep the offsets; -1 uses the setting of the broker.
  CommitTimestamp: The time of the commit; -1 uses the clock of the broker.
OffsetFetch:
  purpose: Returns the committed offsets of groups. A consumer sends it when it gets new partitions.
  Request Topics: The partitions to look up, by topic. Null means all that have an offset.
  Request Groups: The groups to look up.
  Response Groups: The results, by group.
  MemberId: The id of a member with the consumer protocol, otherwise null.
  MemberEpoch: The epoch of that member, otherwise -1.
  RequireStable: If true, a partition with an offset in an open transaction gets UNSTABLE_OFFSET_COMMIT.
  CommittedOffset: The offset of the next record to read, or -1 if none was committed.
  Metadata: The string that was committed with the offset.
OffsetDelete:
  purpose: Deletes committed offsets of a group.
  Request Topics: The topics whose offsets to delete. The group must not be subscribed to them.
DescribeGroups:
  purpose: Returns the state, members and assignments of classic groups.
  Request Groups: The names of the groups.
  Response Groups: The results, by group.
  ProtocolData: The name of the chosen protocol, while the group is stable.
  MemberMetadata: What the member sent in JoinGroup for that protocol.
  MemberAssignment: What the leader assigned to the member.
ConsumerGroupDescribe:
  purpose: Returns the state, members and assignments of groups with the consumer protocol.
  GroupIds: The names of the groups.
  Groups: The results, by group.
  GroupEpoch: Rises when members, subscriptions or subscribed topics change.
  AssignmentEpoch: The group epoch for which the target assignment was computed.
  AssignorName: The assignor that the group uses.
  MemberEpoch: The assignment epoch that the member has reached.
  SubscribedTopicNames: The topics that the member subscribes to by name.
  SubscribedTopicRegex: The pattern that the member subscribes to.
  Assignment: The partitions that the member has now.
  TargetAssignment: The partitions that the member will eventually have.
  MemberType: 0 classic protocol, 1 consumer protocol, -1 unknown.
ListGroups:
  purpose: Lists the groups that one broker coordinates. To list all groups, a client asks every broker.
  StatesFilter: Only groups in these states; empty means all.
  TypesFilter: Only groups of these types; empty means all.
  Groups: The matching groups.
  GroupType: The group protocol, such as `classic` or `consumer`.
DeleteGroups:
  purpose: Deletes groups that have no members, together with their committed offsets.
  GroupsNames: The names of the groups.
  Results: The results, by group.

InitProducerId:
  purpose: Gives an idempotent or transactional producer its id and epoch. With a transactional id it also fences earlier producers of that id and aborts their open transaction.
  TransactionalId: The `transactional.id`, or null for a producer that is only idempotent.
  TransactionTimeoutMs: The coordinator aborts a transaction that stays open for longer.
  Request ProducerId: The current id of a producer that wants a new epoch, otherwise -1.
  Request ProducerEpoch: The current epoch of that producer, otherwise -1.
  Response ProducerId: The id to put into each batch.
  Response ProducerEpoch: The epoch to put into each batch.
  Enable2Pc: Whether the producer takes part in an external two-phase commit.
  KeepPreparedTxn: Whether to keep an open transaction instead of aborting it.
  OngoingTxnProducerId: The producer id of the transaction that was kept, or -1.
  OngoingTxnProducerEpoch: The epoch of the transaction that was kept, or -1.
AddPartitionsToTxn:
  purpose: Adds partitions to a transaction before the first write, so that the coordinator knows where to send markers. Clients use versions 0 to 3; brokers use the later ones.
  V3AndBelowTransactionalId: The `transactional.id` of the producer.
  V3AndBelowProducerId: The id that InitProducerId returned.
  V3AndBelowProducerEpoch: The epoch of the producer.
  V3AndBelowTopics: The partitions to add, by topic.
  Name: The name of the topic.
  Transactions: Several transactions, batched by a broker.
  VerifyOnly: If true, the coordinator only checks that the partitions are already in the transaction.
  ResultsByTopicV3AndBelow: The results, by topic.
  ResultsByTransaction: The results, by transaction.
  TopicResults: The results, by topic.
  ResultsByPartition: The results, by partition.
  PartitionErrorCode: The error of this partition. If one partition fails, none is added.
AddOffsetsToTxn:
  purpose: Adds the group's partition of `__consumer_offsets` to a transaction. It precedes TxnOffsetCommit.
  GroupId: The group whose offsets the transaction will commit.
TxnOffsetCommit:
  purpose: Commits offsets of a group as part of a transaction. They take effect only if the transaction commits.
  GenerationId: The generation or member epoch of the consumer, which fences former members; or -1.
EndTxn:
  purpose: Commits or aborts a transaction. The coordinator responds when it has stored the decision, and then has markers written to the partitions.
  Committed: True commits, false aborts.
  Response ProducerId: The producer id for the next transaction.
  Response ProducerEpoch: The epoch for the next transaction.
WriteTxnMarkers:
  purpose: Asks partition leaders to append commit or abort markers. The transaction coordinator sends it.
  Markers: One entry for each transaction.
  TransactionResult: True for a commit marker, false for an abort marker.
  CoordinatorEpoch: The epoch of the coordinator. A marker of an earlier coordinator is rejected.
  TransactionVersion: The version of the transaction protocol that the transaction used.
DescribeProducers:
  purpose: Returns the producers whose state a partition keeps. It helps to find hanging transactions.
  ActiveProducers: One entry for each producer id.
  LastSequence: The sequence number of its last record.
  LastTimestamp: The timestamp of its last batch.
  CoordinatorEpoch: The coordinator epoch of its last marker, or -1.
  CurrentTxnStartOffset: The first offset of its open transaction, or -1.
DescribeTransactions:
  purpose: Returns the state of transactional ids, as their coordinator has it.
  TransactionalIds: The ids to describe.
  TransactionStates: The results, by transactional id.
  TransactionTimeoutMs: The timeout that the producer asked for.
  TransactionStartTimeMs: When the transaction began.
  Topics: The partitions of the transaction, by topic.
  Partitions: The numbers of the partitions.
ListTransactions:
  purpose: Lists the transactional ids that one broker coordinates.
  StateFilters: Only these states; empty means all.
  ProducerIdFilters: Only these producer ids; empty means all.
  DurationFilter: Only transactions that began more than this many milliseconds ago; -1 means all.
  TransactionalIdPattern: Only ids that match this regular expression.
  UnknownStateFilters: The entries of StateFilters that are not states.
  TransactionStates: The matching transactional ids.

CreateTopics:
  purpose: Creates topics. Each topic succeeds or fails on its own.
  Request NumPartitions: The number of partitions; -1 for the default, or with Assignments.
  Request ReplicationFactor: The number of replicas of each partition; -1 for the default, or with Assignments.
  Response NumPartitions: The number of partitions of the new topic.
  Response ReplicationFactor: The number of replicas of each partition.
  Assignments: The replicas of each partition. If it is empty, the controller places them.
  BrokerIds: The brokers of the replicas. The first is the preferred leader.
  Request Configs: Settings that override the defaults of the broker.
  Response Configs: The effective settings of the new topic.
  TopicConfigErrorCode: Why the settings are not returned, for example a missing permission.
DeleteTopics:
  purpose: Deletes topics with all their records.
  TopicNames: The names of the topics.
  Request Topics: The topics, each by either name or id.
CreatePartitions:
  purpose: Adds partitions to existing topics. Existing records stay where they are.
  Count: The new total number of partitions.
  Assignments: The replicas of each new partition. If it is null, the controller places them.
  BrokerIds: The brokers of the replicas. The first is the preferred leader.
  Results: The results, by topic.
  Name: The name of the topic.
DeleteRecords:
  purpose: Deletes the records below an offset by advancing the log start offset.
  Offset: The new log start offset; -1 means the high watermark.
  TimeoutMs: How long the leader waits for the followers to advance too.
  LowWatermark: The lowest log start offset among the live replicas.
DescribeTopicPartitions:
  purpose: Describes topics and their partitions page by page. Unlike Metadata it also returns the eligible leader replicas.
  Request Topics: The topics to describe; empty means all.
  ResponsePartitionLimit: How many partitions to return at most.
  Cursor: Where to continue; null for the first page.
  NextCursor: Where the next page begins; null after the last page.
  EligibleLeaderReplicas: Replicas outside the ISR that have all committed records and can be elected.
  LastKnownElr: Replicas that were eligible until they restarted after an unclean shutdown.
DescribeCluster:
  purpose: Returns the id of the cluster and its brokers or controllers, without any topics.
  EndpointType: 1 brokers, 2 controllers.
  IncludeFencedBrokers: Whether to list fenced brokers too.
  ControllerId: The node to send admin requests to.
  Brokers: The nodes of the requested type.
  IsFenced: Whether the broker is fenced.
DescribeConfigs:
  purpose: Returns the effective settings of topics, brokers and other resources, with the source of each value.
  ConfigurationKeys: The settings to return; null means all.
  IncludeSynonyms: Whether to return every source that has a value for a setting.
  IncludeDocumentation: Whether to return a description of each setting.
  Results: The results, by resource.
  Configs: The settings of the resource.
  IsDefault: Whether the value is not overridden for this resource.
  Synonyms: The values of all sources, in order of precedence.
  Synonyms.Name: The name of the setting in that source.
  Synonyms.Value: The value in that source.
  Source: *source
  ConfigType: 1 boolean, 2 string, 3 int, 4 short, 5 long, 6 double, 7 list, 8 class, 9 password.
  Documentation: The description of the setting, if requested.
AlterConfigs:
  purpose: Replaces all dynamic settings of a resource. IncrementalAlterConfigs changes individual settings instead.
  Configs: The complete new set. Settings that are left out return to their defaults.
  Responses: The results, by resource.
IncrementalAlterConfigs:
  purpose: Changes individual settings of a resource and leaves the others as they are.
  Configs: The changes. For one resource, either all or none take effect.
  ConfigOperation: 0 set, 1 delete, 2 append to a list, 3 subtract from a list.
  Responses: The results, by resource.
ListConfigResources:
  purpose: Lists the resources that can have settings.
  ResourceTypes: Only resources of these types; empty means all.
  ConfigResources: The matching resources.
DescribeLogDirs:
  purpose: Returns the log directories of one broker, with the size of each replica in them.
  Request Topics: The partitions to describe, by topic; null means all.
  Results: One entry for each log directory.
  LogDir: The absolute path of the directory.
  PartitionSize: The size of the replica's segments in bytes.
  OffsetLag: How far the replica is behind the high watermark, or a future replica behind the current one.
  IsFutureKey: Whether this is a future replica, which is being copied from another directory.
  TotalBytes: The size of the volume.
  UsableBytes: The free space on the volume.
  IsCordoned: Whether the directory accepts no new replicas.
ElectLeaders:
  purpose: Triggers a preferred or an unclean leader election.
  ElectionType: 0 elects the preferred replica if it is in sync. 1 elects any live replica if the partition has no leader.
  TopicPartitions: The partitions, by topic; null means all.
  ReplicaElectionResults: The results, by topic.
  PartitionResult: The results, by partition.
  PartitionId: The number of the partition.
AlterPartitionReassignments:
  purpose: Starts or cancels moving partitions to other brokers. The response does not wait for the data to be copied.
  AllowReplicationFactorChange: Whether a reassignment may change the number of replicas.
  Replicas: The target replicas; null cancels the running reassignment.
ListPartitionReassignments:
  purpose: Lists the reassignments that are running.
  Request Topics: The partitions to look at, by topic; null means all.
DescribeQuorum:
  purpose: Returns the leader of the KRaft metadata log, and how far each voter and observer has replicated it.
  LeaderId: The id of the active controller.
  LeaderEpoch: The current epoch of the quorum.
  HighWatermark: The offset below which a majority of the voters has the log.
  CurrentVoters: The controllers that vote.
  Observers: The nodes that fetch the log without voting, such as brokers.
  ReplicaId: The id of the node.
  ReplicaDirectoryId: The id of its metadata directory.
  LogEndOffset: The end of its log as the leader knows it, or -1.
  LastFetchTimestamp: When it last fetched, by the clock of the leader.
  LastCaughtUpTimestamp: When it last had the whole log of the leader.
  Nodes: The addresses of the voters.
  NodeId: The id of the controller.
  Listeners: Its listeners.
  Listeners.Name: The name of the listener.

SaslHandshake:
  purpose: Chooses the SASL mechanism of a connection. After version 1 the tokens follow in SaslAuthenticate; after version 0 they follow as raw frames.
  Mechanism: The mechanism that the client wants, such as `SCRAM-SHA-256`.
  Mechanisms: The mechanisms that are enabled on this listener.
SaslAuthenticate:
  purpose: Carries one round of a SASL exchange.
  AuthBytes: The token, as the mechanism defines it.
  SessionLifetimeMs: The client has to authenticate again within this time; 0 means never.
CreateAcls:
  <<: &acl
    ResourceType: &type 2 topic, 3 group, 4 cluster, 5 transactional id, 6 delegation token, 7 user. In a filter, 1 matches any.
    ResourceTypeFilter: *type
    ResourceName: The name or prefix of the resource; `*` stands for all.
    ResourceNameFilter: The name of the resource; null matches any.
    PatternType: &pattern 3 a literal name, 4 a prefix.
    ResourcePatternType: *pattern
    PatternTypeFilter: 1 any type, 2 every pattern that applies to the name, 3 literal, 4 prefixed.
    Principal: Whom the ACL is for, such as `User:alice`.
    PrincipalFilter: The principal; null matches any.
    Host: The address of the client; `*` stands for all.
    HostFilter: The host; null matches any.
    Operation: The operation, such as 2 all, 3 read or 4 write. In a filter, 1 matches any.
    PermissionType: 2 deny, 3 allow. In a filter, 1 matches both.
  purpose: Adds access control entries (ACLs).
  Creations: The ACLs to add.
  Results: The results, in the order of the request.
DescribeAcls:
  <<: *acl
  purpose: Lists the ACLs that match a filter.
  Resources: The matching ACLs, by resource pattern.
  Acls: The ACLs of this pattern.
DeleteAcls:
  <<: *acl
  purpose: Deletes the ACLs that match filters.
  Filters: An ACL is deleted if it matches one of them.
  FilterResults: The results, in the order of the filters.
  MatchingAcls: The ACLs that this filter matched.
DescribeUserScramCredentials:
  <<: &scram
    Name: The name of the user.
    User: The name of the user.
    Mechanism: 1 SCRAM-SHA-256, 2 SCRAM-SHA-512.
    Iterations: The number of iterations with which the password was hashed.
    Results: The results, by user.
  purpose: Lists the SCRAM mechanisms for which users have a password. It returns no secrets.
  Users: The users to describe; null or empty means all.
  CredentialInfos: One entry for each mechanism.
AlterUserScramCredentials:
  <<: *scram
  purpose: Sets and deletes SCRAM credentials. The client hashes the password itself.
  Deletions: The credentials to delete.
  Upsertions: The credentials to create or replace.
  Salt: The random salt that the client chose.
  SaltedPassword: The password, hashed with that salt.
DescribeClientQuotas:
  <<: &quota
    Entries: One entry for each entity.
    Entity: Whom the quotas apply to, such as a user together with a client id.
    EntityType: '`user`, `client-id` or `ip`.'
    EntityName: The name; null stands for the default of this type.
    Key: The name of the quota, such as `producer_byte_rate`.
    Value: The limit.
  purpose: Lists the quotas of the users, client ids and addresses that match a filter.
  Components: The conditions that an entity must all meet.
  MatchType: 0 this name, 1 the default entity, 2 any name.
  Match: The name for MatchType 0, otherwise null.
  Strict: Whether to leave out entities that also have other types.
  Values: The quotas of the entity.
AlterClientQuotas:
  <<: *quota
  purpose: Sets and removes quotas of users, client ids and addresses.
  Ops: The changes for this entity.
  Remove: If true, the quota is removed and Value is ignored.

LeaderAndIsr:
  purpose: Tells a broker which partitions it leads and which it follows. The controller sends it in ZooKeeper mode.
  LeaderEpoch: The new leader epoch. The broker changes its role only for a higher one.
  IsNew: Whether the replica has just been created.
  Type: 2 if the request has all partitions of the broker, 1 if only changes, 0 if unknown.
  LiveLeaders: The addresses of the leaders, for their followers.
  HostName: The host name of the inter-broker listener.
UpdateMetadata:
  purpose: Updates the cache from which a broker serves Metadata requests. The controller sends it to all brokers in ZooKeeper mode.
  Leader: The broker id of the leader; -1 if there is none, -2 if the topic is being deleted.
  ZkVersion: The version of the znode with the state of the partition.
  LiveBrokers: All live brokers. The list replaces the previous one.
  Id: The id of the broker.
  V0Host: The host name.
  V0Port: The port.
  Endpoints: One address for each listener.
  Listener: The name of the listener.
  Type: 2 if the request has all partitions, 1 if only changes, 0 if unknown.
StopReplica:
  purpose: Tells a broker to stop replicating partitions, and optionally to delete them. The controller sends it in ZooKeeper mode.
  DeletePartitions: Whether to delete the logs of all listed partitions.
  DeletePartition: Whether to delete the log.
  UngroupedPartitions: The partitions, in one flat list.
  LeaderEpoch: The leader epoch, which fences an outdated request. -1 and -2 (the topic is being deleted) skip the check.
ControlledShutdown:
  purpose: Asks the controller to move leaderships away from a broker that is about to shut down, in ZooKeeper mode.
  RemainingPartitions: The partitions that the broker still leads, because no other replica could take over.
AlterPartition:
  purpose: Asks the controller to change the ISR. The leader of the partition sends it when a follower falls behind or catches up.
  BrokerId: The id of the leader.
  NewIsr: The proposed ISR.
  NewIsrWithEpochs: The proposed ISR with broker epochs, so that a replica that has restarted in the meantime is rejected.
  NewIsrWithEpochs.BrokerId: The id of the replica.
  NewIsrWithEpochs.BrokerEpoch: The broker epoch in its last Fetch, or -1.
  Request PartitionEpoch: The version of the state that the change is based on. An outdated one gets INVALID_UPDATE_VERSION.
BrokerRegistration:
  purpose: Registers a starting broker with the active KRaft controller. The broker gets its epoch, and stays fenced until it has caught up.
  IncarnationId: A random id of this process. It distinguishes a retry from a second broker with the same id.
  Listeners: The advertised listeners.
  Listeners.Name: The name of the listener.
  Features: The features that the broker supports.
  Features.Name: The name of the feature.
  MinSupportedVersion: The lowest level that it can run.
  MaxSupportedVersion: The highest level that it can run.
  IsMigratingZkBroker: Whether the broker still runs in ZooKeeper mode, during a migration.
  LogDirs: The ids of its online log directories.
  PreviousBrokerEpoch: Its epoch before a clean shutdown, otherwise -1.
  BrokerEpoch: The epoch of this registration, for all later requests.
BrokerHeartbeat:
  purpose: Keeps the session of a broker with the KRaft controller alive. It also negotiates unfencing and controlled shutdown.
  CurrentMetadataOffset: The last offset of the metadata log that the broker has applied.
  WantFence: Whether the broker wants to be, or to stay, fenced.
  WantShutDown: Whether the broker asks for a controlled shutdown.
  OfflineLogDirs: The ids of its failed log directories.
  CordonedLogDirs: The ids of its log directories that accept no new replicas.
  IsCaughtUp: Whether the broker has applied enough of the metadata log to be unfenced.
  IsFenced: Whether the broker is fenced now.
  ShouldShutDown: Whether the broker may stop now.

AlterReplicaLogDirs: { purpose: Moves replicas to other log directories of the same broker. }
CreateDelegationToken: { purpose: Issues a token with which a client can authenticate on behalf of a user. }
RenewDelegationToken: { purpose: Extends the validity of a delegation token. }
ExpireDelegationToken: { purpose: Shortens or ends the validity of a delegation token. }
DescribeDelegationToken: { purpose: Lists the delegation tokens that the client may see. }
Vote: { purpose: Asks a KRaft voter for its vote or pre-vote in an election. }
BeginQuorumEpoch: { purpose: Announces a newly elected KRaft leader to the voters. }
EndQuorumEpoch: { purpose: Tells the voters that the KRaft leader resigns and whom it prefers as successor. }
FetchSnapshot: { purpose: Reads a part of a snapshot of the metadata log. }
AddRaftVoter: { purpose: Adds a controller to the voters of the metadata quorum. }
RemoveRaftVoter: { purpose: Removes a controller from the voters of the metadata quorum. }
UpdateRaftVoter: { purpose: Reports the current addresses and supported versions of a voter to the KRaft leader. }
UpdateFeatures: { purpose: Upgrades or downgrades cluster-wide features such as `metadata.version`. }
Envelope: { purpose: Forwards the request of a client from a broker to the active controller. It includes the identity of the client. }
UnregisterBroker: { purpose: Removes the registration of a broker from a KRaft cluster. }
ControllerRegistration: { purpose: Registers the listeners and features of a controller with the active controller. }
AllocateProducerIds: { purpose: Gets a block of unused producer ids from the controller. A broker hands them out in InitProducerId. }
AssignReplicasToDirs: { purpose: Tells the controller in which log directory a broker keeps each replica. }
GetTelemetrySubscriptions: { purpose: Tells a client which of its metrics the cluster wants and how often. }
PushTelemetry: { purpose: Sends the metrics of a client to a broker. }
ShareGroupHeartbeat: { purpose: Keeps a member in a share group and returns its assignment. }
ShareGroupDescribe: { purpose: Returns the state and members of share groups. }
ShareFetch: { purpose: Acquires records for a member of a share group. It can also acknowledge earlier ones. }
ShareAcknowledge: { purpose: Reports the outcome for records that a member of a share group has acquired. }
InitializeShareGroupState: { purpose: Creates the delivery state of a partition for a share group. }
ReadShareGroupState: { purpose: Reads the delivery state of a partition from the share coordinator. }
WriteShareGroupState: { purpose: Stores the delivery state of a partition with the share coordinator. }
DeleteShareGroupState: { purpose: Deletes the delivery state of a partition for a share group. }
ReadShareGroupStateSummary: { purpose: Reads the start offset of a share partition without the state of individual records. }
DescribeShareGroupOffsets: { purpose: Returns the start offsets of share groups. }
AlterShareGroupOffsets: { purpose: Sets the start offsets of a share group that has no members. }
DeleteShareGroupOffsets: { purpose: Deletes the offsets of a share group for some topics. }
StreamsGroupHeartbeat: { purpose: Keeps a Kafka Streams instance in its group and returns its tasks. }
StreamsGroupDescribe: { purpose: Returns the topology and members of Kafka Streams groups. }
