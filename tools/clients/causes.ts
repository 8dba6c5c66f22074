/**
 * Where each violated MUST of a client library comes from, and some SHOULDs, as read in the source of the
 * tested version.
 */

const emptyAsNull = '`readNewBytes` in `read.go` returns nil for the length 0, as it does for −1.';
const noControlBatches =
  '`readMessageV2` in `message_reader.go` reads only the codec from the attributes of a batch, so it takes a marker for a record.';

/** By library and requirement. */
export const causes: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  aiokafka: {
    'CLT-061':
      '`_do_fetch_commit_offsets` in `consumer/group_coordinator.py` reads only the errors of partitions. An answer without partitions gives no offsets, and the consumer resets.',
    'CLT-093':
      'One cause is that of CLT-061. Also, `cluster.py` forgets the partitions of a topic whose Metadata has an error; the requests show that the consumer then rebalances and fetches nothing.',
    'CLT-099':
      '`protocol/fetch.py` sends the leader epoch −1, so a new replica answers from its empty log with OFFSET_OUT_OF_RANGE, and the consumer resets.',
  },
  'franz-go': {
    'CLT-001':
      'This is intended. `kgo/metadata.go` never adopts the id of a recreated topic; the application has to purge the topic and add it again.',
    'CLT-002': 'After a topic is recreated this is intended, as for the consumer.',
    'CLT-096':
      '`handleReqWithCoordinator` in `kgo/client.go` forgets a coordinator after an error code or a failed connection attempt, and not after a request without a response.',
  },
  'kafka-go': {
    'CLT-001':
      '`makeConnect` in `consumergroup.go` always takes the first address that accepts a connection, also if no answer comes from there.',
    'CLT-002': '`writeBatch` in `writer.go` does not count `ErrNoLeader` as temporary, so it does not retry.',
    'CLT-045':
      'After an answer without any record, `readMessage` in `batch.go` continues at `lastOffset + 1`. Only a record sets `lastOffset`, so it is still 0.',
    'CLT-048': noControlBatches,
    'CLT-049': '`read.go` decodes the list of aborted transactions and discards it.',
    'CLT-050': noControlBatches,
    'CLT-052': emptyAsNull,
    'CLT-053': '`message_reader.go` reads the checksum and never compares it.',
    'CLT-056': 'The reader sends no leader epoch.',
    'CLT-069': '`writeBatch` in `writer.go` uses the throttle time only for its statistics.',
    'CLT-070': emptyAsNull,
    'CLT-071': emptyAsNull,
    'CLT-074':
      '`readMessageV2` in `message_reader.go` always adds the delta of a record to the first timestamp.',
    'CLT-076': emptyAsNull,
    'CLT-085':
      'With a position beyond the end of the log, `run` in `reader.go` only logs OFFSET_OUT_OF_RANGE and tries again, unless `OffsetOutOfRangeError` is set.',
    'CLT-093': noControlBatches,
    'CLT-095':
      'For the coordinator, the cause is that of CLT-001. For a leader, `initialize` in `reader.go` always begins with the first bootstrap address, and `LookupPartition` in `dialer.go` sets no deadline for its response.',
    'CLT-099': noControlBatches,
  },
  'kafka-python': {
    'CLT-001':
      '`ensure_coordinator_ready_async` in `coordinator/base.py` lets the error of a failed Metadata request reach the caller of `poll`.',
    'CLT-072': '`send` in `producer/kafka.py` takes only bytes as the value of a header.',
    'CLT-090':
      'When a batch expires during its retries, `reset_producer_id` in `producer/transaction_manager.py` drops the producer id but keeps the state. `init_producer_id` does nothing in that state, so the sender waits for an id forever.',
    'CLT-094': 'As in CLT-090, the producer sends nothing after a batch has expired.',
    'CLT-096': 'As in CLT-090, the producer sends nothing after a batch has expired.',
  },
  kafkajs: {
    'CLT-033':
      '`producer/sendMessages.js` takes the next sequences for each attempt, and frees the lock of the broker between attempts. A later `send` goes first.',
    'CLT-034': '`producer/sendMessages.js` takes the sequence back after any error, and keeps the epoch.',
    'CLT-045':
      '`consumer/runner.js` moves the position only if the answer had records (`isEmptyDueToFiltering`); the header of an empty batch is not kept.',
    'CLT-072':
      '`sizeOfHeaders` in `protocol/recordBatch/record/v0/index.js` takes the length of a value before it checks for null.',
    'CLT-084':
      'After NOT_LEADER_OR_FOLLOWER, `recoverFromFetch` in `consumer/consumerGroup.js` joins the group again. That discards the position, and the group has no committed offset yet.',
    'CLT-091': 'The cause is that of CLT-033.',
    'CLT-094': 'The causes are those of CLT-033 and CLT-034.',
    'CLT-095':
      '`consumer/consumerGroup.js` looks for the coordinator only when it joins, and `consumer/runner.js` does not join again after a request timeout.',
    'CLT-096':
      'Records change places as in CLT-033. Also, `producer/sendMessages.js` refreshes the metadata after an error code or a lost connection, and not after a request timeout.',
    'CLT-100':
      'Records change places as in CLT-033. Also, `producer/sendMessages.js` keeps one response for each broker, and retries only brokers without one. A refused batch is never sent if its new leader has already answered for another partition.',
    'CLT-105': 'The cause is that of CLT-034.',
  },
  librdkafka: {
    'CLT-002': 'The cause is that of CLT-085.',
    'CLT-053': '`check.crcs` is off by default.',
    'CLT-085':
      '`rd_kafka_toppar_leader_update` in `rdkafka_topic.c` ignores a leader with a lower epoch, even after the topic id has changed. This was read in the source of 2.15.0; the debug log of 2.16.0 shows the same.',
    'CLT-094':
      'When a record times out, the producer raises its epoch and sends the remaining batches with new sequences, also one that the broker has stored. This is taken from its requests, not from its source.',
    'CLT-098':
      '`rdkafka_partition.c` discards the outdated response, but `rd_kafka_toppar_offset_retry` then asks again after 500 ms. This was read in the source of an earlier release; the requests of 2.16.0 show the same.',
    'CLT-099': 'The cause is that of CLT-098.',
  },
  platformatic: {
    'CLT-033':
      'After OUT_OF_ORDER_SEQUENCE_NUMBER, `#performSingleDestinationSend` in `clients/producer/producer.js` gets a new producer id and sends that batch at once, while the earlier batch waits for its next attempt.',
    'CLT-049':
      '`#filterUncommittedMessages` in `clients/consumer/consumer.js` keeps the records of an aborted transaction whose marker is not in the same answer.',
    'CLT-050':
      '`#filterUncommittedMessages` in `clients/consumer/consumer.js` keeps one range for each producer, so only its last aborted transaction in an answer is left out.',
    'CLT-074':
      '`#pushRecords` in `clients/consumer/messages-stream.js` always adds the delta of a record to the first timestamp.',
    'CLT-080':
      '`int64ZigZagEncode` in `varint.js` of @platformatic/dynamic-buffer 0.3.1 shifts by 31 bits instead of 63. Timestamps of one batch that are 25 days or more apart are encoded wrongly.',
    'CLT-081':
      'The cause is that of CLT-080: a timestamp gets into the future, and the broker answers INVALID_TIMESTAMP.',
    'CLT-094': 'Records change places after a retry, as in CLT-033.',
    'CLT-095':
      '`#handleError` in `clients/consumer/consumer.js` forgets the coordinator after a network error or an error code, and not after a timeout. Also, `#fetch` in `clients/consumer/messages-stream.js` tracks requests in flight by broker. After a move, a repeated Fetch and a new one ask for the same offset, and both results are delivered.',
    'CLT-096':
      '`#performSingleDestinationSend` in `clients/producer/producer.js` refreshes the metadata, but each of these requests went to the silent broker.',
    'CLT-099': 'As in CLT-095, a partition is fetched twice from the same offset after a move.',
  },
  sarama: {
    'CLT-001':
      'In one of the cases, `Consume` in `consumer_group.go` returns the error of its first refresh of metadata to the application.',
  },
};
