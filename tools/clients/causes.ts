/** Where each violated MUST of a client library comes from, as read in the source of the tested version. By library and requirement. */
export const causes: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  aiokafka: {
    'CLT-061':
      '`_do_fetch_commit_offsets` in `consumer/group_coordinator.py` reads only the errors of partitions. An answer without partitions gives no offsets, and the consumer resets.',
  },
  kafkajs: {
    'CLT-033':
      '`producer/sendMessages.js` takes the next sequences for each attempt, and frees the lock of the broker between attempts. A later `send` goes first.',
    'CLT-034': '`producer/sendMessages.js` takes the sequence back after any error, and keeps the epoch.',
    'CLT-045':
      '`consumer/runner.js` moves the position only if the answer had records (`isEmptyDueToFiltering`); the header of an empty batch is not kept.',
  },
  platformatic: {
    'CLT-033':
      'After OUT_OF_ORDER_SEQUENCE_NUMBER, `#performSingleDestinationSend` in `clients/producer/producer.js` gets a new producer id and sends that batch at once, while the earlier batch waits for its next attempt.',
    'CLT-049':
      '`#filterUncommittedMessages` in `clients/consumer/consumer.js` keeps the records of an aborted transaction whose marker is not in the same answer.',
    'CLT-050':
      '`#filterUncommittedMessages` in `clients/consumer/consumer.js` keeps one range for each producer, so only its last aborted transaction in an answer is left out.',
  },
};
