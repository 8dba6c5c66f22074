# Known failures for `ktck run --baseline`. You can edit "failures"; `ktck baseline update` writes the rest.
schemaVersion: 2
failures:
  - requirement: PRD-002
    harm: accepted
    reason: not examined yet
    cases: ["produce/invalid-acks[version=10]", "produce/invalid-acks[version=11]", "produce/invalid-acks[version=12]",
      "produce/invalid-acks[version=13]", "produce/invalid-acks[version=3]", "produce/invalid-acks[version=4]",
      "produce/invalid-acks[version=5]", "produce/invalid-acks[version=6]", "produce/invalid-acks[version=7]",
      "produce/invalid-acks[version=8]", "produce/invalid-acks[version=9]"]
  - requirement: PRD-002
    harm: detail
    reason: not examined yet
    cases: ["produce/invalid-acks[version=10]", "produce/invalid-acks[version=11]", "produce/invalid-acks[version=12]",
      "produce/invalid-acks[version=13]", "produce/invalid-acks[version=3]", "produce/invalid-acks[version=4]",
      "produce/invalid-acks[version=5]", "produce/invalid-acks[version=6]", "produce/invalid-acks[version=7]",
      "produce/invalid-acks[version=8]", "produce/invalid-acks[version=9]"]
apiVersions: {AddOffsetsToTxn: "0-4", AddPartitionsToTxn: "0-5", AddRaftVoter: "0-1", AlterClientQuotas: "0-1", AlterConfigs: "0-2", AlterPartitionReassignments: "0-1", AlterReplicaLogDirs: "1-2", AlterUserScramCredentials: "0-0", ApiVersions: "0-4", ConsumerGroupDescribe: "0-1", ConsumerGroupHeartbeat: "0-1", CreateAcls: "1-3", CreateDelegationToken: "1-3", CreatePartitions: "0-3", CreateTopics: "2-7", DeleteAcls: "1-3", DeleteGroups: "0-2", DeleteRecords: "0-2", DeleteTopics: "1-6", DescribeAcls: "1-3", DescribeClientQuotas: "0-1", DescribeCluster: "0-2", DescribeConfigs: "1-4", DescribeDelegationToken: "1-3", DescribeGroups: "0-6", DescribeLogDirs: "1-5", DescribeProducers: "0-0", DescribeQuorum: "0-2", DescribeTopicPartitions: "0-0", DescribeTransactions: "0-0", DescribeUserScramCredentials: "0-0", ElectLeaders: "0-2", EndTxn: "0-5", ExpireDelegationToken: "1-2", Fetch: "4-18", FindCoordinator: "0-6", Heartbeat: "0-4", IncrementalAlterConfigs: "0-1", InitProducerId: "0-5", JoinGroup: "0-9", LeaveGroup: "0-5", ListConfigResources: "0-1", ListGroups: "0-5", ListOffsets: "1-11", ListPartitionReassignments: "0-0", ListTransactions: "0-2", Metadata: "0-13", OffsetCommit: "2-10", OffsetDelete: "0-0", OffsetFetch: "1-10", OffsetForLeaderEpoch: "2-4", Produce: "0-13", RemoveRaftVoter: "0-0", RenewDelegationToken: "1-2", SaslAuthenticate: "0-2", SaslHandshake: "0-1", SyncGroup: "0-5", TxnOffsetCommit: "0-5", UnregisterBroker: "0-0", UpdateFeatures: "0-2", WriteTxnMarkers: "1-2"}
tested: [
  produce/acks-zero-error-closes, produce/acks-zero-many, produce/acks-zero-silent, produce/answer-fields, produce/bad-checksum, produce/concurrent-producers, produce/cut-short, produce/goes-on, produce/independent-partitions, produce/internal-topic, produce/invalid-acks, produce/known-clients, produce/leader-hint, produce/lying-length, produce/min-isr-capped, produce/no-batch, produce/null-records, produce/offsets-in-order, produce/old-formats, produce/read-your-write, produce/recorded-requests, produce/same-partition-twice, produce/segment-limit, produce/several-topics, produce/size-before-checksum, produce/size-limit, produce/transactional-bit, produce/two-batches, produce/unknown-codec, produce/unknown-names, produce/versions-below-three, produce/whole-request, produce/zero-timeout, produce/zstd-before-seven,
  restart/after-tests ]
