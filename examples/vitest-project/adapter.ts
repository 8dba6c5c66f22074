import { defineLibrary, LibraryError } from 'kafka-tck';
import { Log } from './log.ts';

let log: Log;

export default defineLibrary({
  name: 'toy-log',
  version: '1.0.0',
  operations: {
    'log.open': ({ directory }) => {
      log = new Log(directory);
      return { logStartOffset: String(log.startOffset), logEndOffset: String(log.endOffset) };
    },
    'log.append': ({ batch }) => ({ baseOffset: String(log.append(Buffer.from(batch, 'base64'))) }),
    'log.read': ({ offset }) => {
      if (BigInt(offset) < log.startOffset || BigInt(offset) > log.endOffset)
        throw new LibraryError('OFFSET_OUT_OF_RANGE', offset);
      return { batches: log.read(BigInt(offset)).toString('base64') };
    },
    'log.flush': () => ({}),
  },
  kill: () => {}, // Drop unwritten data here.
});
