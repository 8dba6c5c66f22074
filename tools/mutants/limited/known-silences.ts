/**
 * Requirements that lose their verdict by a limitation although their text does not need what is missing, by reason. Each row has the names
 * of limitations and the ids of requirements. Remove a row when its cases have found another way.
 */
const knownSilences: Readonly<Record<string, readonly (readonly [limitations: RegExp, ids: RegExp])[]>> = {
  'Common clients cannot use the feature on such a broker, so the test kit has no second form of its requests.':
    [
      [/^max:Metadata:0$|^min:(Produce:13|Fetch:1[3-9])$/, /./],
      [/^min:(FindCoordinator:[4-6]|OffsetFetch:(8|9|10)|OffsetCommit:(9|10)|DeleteTopics:6)$/, /./],
      [
        /^min:(SyncGroup:5|AlterPartitionReassignments:1|CreateTopics:7)$/,
        /GUA-0(29|3[02])|GRP-0(35|48)|TXN-032|QTA-020/,
      ],
      [/^min:(AddPartitionsToTxn:[45]|EndTxn:[45]|TxnOffsetCommit:[45]|AddOffsetsToTxn:4|Produce:12)$/, /./],
      [
        /^hides:(JoinGroup|SyncGroup|Heartbeat|LeaveGroup|OffsetCommit|OffsetFetch)$|^max:OffsetFetch:1$/,
        /^(GRP|GOF|CGP|ASG|RSP)-|^GUA-0(2[79]|3.|60)|^TXN-0(32|34|40)/,
      ],
    ],
  'Only this API or version shows the state that the case checks or waits for.': [
    [/^(hides|max):DescribeGroups/, /GOF-013|GRP-0(21|23|30|31|34|37|38|40)/],
    [/^hides:ConsumerGroupDescribe/, /CGP-0(14|25|26|32|35|36)/],
    [/^hides:DescribeTransactions/, /TXN-0(20|27|31|43|46)/],
    [/^(hides|max):DescribeCluster/, /REG-04[01]/],
    [/^max:OffsetFetch:[1-6]$/, /GOF-015|TXN-0(12|27|29|40|41|42)/],
    [/^max:Fetch:(\d|10)$/, /DIR-022|ELE-032|ISR-0(09|24)|DRC-010|REP-027/],
    [/^max:Metadata:/, /TOP-0(23|59)|RSP-0(04|05|19)|GUA-026/],
    [/^hides-replicas$/, /ELE-0(20|21|27)|RSP-009|FET-03[68]|RET-003|REG-041|TXN-0(11|20|4[1-3])/],
  ],
  'The case needs this API or setting to bring about its situation.': [
    [
      /^(hides|max):(ElectLeaders|AlterPartitionReassignments)/,
      /ISR-024|PURG-009|LOF-016|DRC-010|REP-0(18|27)|ELE-02[27]|GRP-0(35|48)|TXN-032|RET-003/,
    ],
    [/^hides:IncrementalAlterConfigs/, /CMP-021|DIR-022|ELE-0(17|23)/],
    [/^hides:DescribeConfigs/, /DIR-022/],
    [/^hides:DeleteRecords/, /QTA-010|OLE-005/],
    [/^hides:(OffsetDelete|DeleteGroups)/, /GOF-0(13|24)/],
    [/^max:JoinGroup:0/, /GRP-0(10|11|28|29|38|39|40)/],
    [/^max:(JoinGroup|SyncGroup|Heartbeat|LeaveGroup):/, /GRP-037/],
    [/^max:Metadata:[0-8]$|^hides:(FindCoordinator|Offset(Commit|Fetch))$/, /WIRE-0(07|08|12|22)/],
    [/^min:Metadata:/, /WIRE-011/],
    [
      /^refuses:(retention\.|cleanup\.policy|max\.message|message\.timestamp)/,
      /CFG-|TOP-0(07|20|60)|RSP-006/,
    ],
    [/:min\.cleanable\.dirty\.ratio$/, /CMP-00[69]/],
    [/:unclean\.leader/, /REP-027/],
    [/:max\.message\.bytes$/, /STM-016/],
    [/:delete\.retention\.ms$/, /CMP-0(06|07|33)/],
    [/^hides:CreateTopics$/, /./],
  ],
  'The larger segments show only after the fault, when the case cannot start again. limits.minSegmentBytes avoids this.':
    [[/^clamps:segment\.bytes/, /RET-003|CMP-010/]],
  'The case needs fewer replicas than brokers, or several partitions with one leader.': [
    [/-assignments$|^forces-factor$/, /FET-0(0[5-8]|21|42)|PRD-008|PURG-006|FSN-|RAS-013|ELE-027|TOP-054/],
    [
      /^forces-factor$/,
      /DIR-|ELE-0(17|23|32)|ISR-0(01|02|09|25)|FET-03[6-8]|REG-04[01]|REP-027|GOF-018|TXN-0(11|20|34|4[1-3])/,
    ],
    [/-assignments$|^forces-factor$/, /DIR-014|ISR-0(0[12]|24)|TXN-0(11|43)/],
    [/^forces-factor$/, /ISR-003|FET-0(03|35)|OLE-001|QTA-035|RSP-009/],
    [/^forces-factor$/, /PRD-001|PIPE-001|OLE-002|RET-003|DRC-008|LOF-004|PURG-00[47]/],
  ],
  'The only case checks several requirements in one history, and another of them needs what is missing.': [
    [
      /:(FindCoordinator|InitProducerId|AddPartitionsToTxn|EndTxn|OffsetFetch)\b/,
      /GOF-018|GRP-0(35|48)|TXN-032/,
    ],
    [/:(AddOffsetsToTxn|TxnOffsetCommit)\b/, /GUA-0(3[4-6]|60)|GOF-015|TXN-0(07|12|27|29|41|42)/],
    [
      /:(OffsetDelete|DeleteGroups|ConsumerGroupHeartbeat)\b|^max:Metadata:\d$/,
      /GOF-0(09|15)|CGP-0(14|26|31)/,
    ],
    [/^max:(JoinGroup|SyncGroup|Heartbeat|Offset(Commit|Fetch)):|^hides:OffsetDelete/, /GRP-034/],
    [/^hides:(DeleteTopics|CreatePartitions)/, /REG-044|QTA-020|TOP-053/],
    [/:(DeleteRecords|ListOffsets|OffsetForLeaderEpoch)\b/, /PURG-009|ISR-024|LOF-016|OLE-00[127]|REP-027/],
    [/^max:Produce:[3-6]$|^hides:InitProducerId/, /VAL-010|CMP-017/],
  ],
  'The case needs a cut, which the subject offers without effect. Its cluster has started when that shows.': [
    [/^other-client-ids$/, /GOF-018|TXN-034|FET-03[45]|GRP-025|ISR-00[129]|RET-003/],
  ],
};

export const isKnownSilence = (name: string, id: string): boolean =>
  Object.values(knownSilences).some((rows) => rows.some(([names, ids]) => names.test(name) && ids.test(id)));
