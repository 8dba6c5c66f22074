/**
 * A second set of broker settings, for the `optionalConfig` of a sample of cases. None may change what
 * clients see.
 */
export const otherSettings = {
  'metadata.log.max.record.bytes.between.snapshots': '4000',
  'num.replica.fetchers': '3',
  'num.recovery.threads.per.data.dir': '3',
  'replica.fetch.max.bytes': '4096',
  'replica.high.watermark.checkpoint.interval.ms': '500',
  'log.flush.offset.checkpoint.interval.ms': '500',
  'offsets.load.buffer.size': '256',
  'transaction.state.log.load.buffer.size': '256',
};
