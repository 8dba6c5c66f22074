/** Pictures of the chapters on storage. */
import { bytes } from '../drawing/bytes.ts';
import { graph } from '../drawing/graph.ts';
import { cells, gaps, logs } from '../drawing/logs.ts';
import type { Picture } from '../drawing/svg.ts';
import { fixture } from '../sources.ts';

export const storage: Readonly<Record<string, Picture>> = {
  records: {
    title: 'The 78 bytes of a batch with one record, field by field',
    drawing: bytes(fixture('batches/batches-v2', 'v2-none-one'), [
      [8, 'base offset', 'yellow', 'number'],
      [4, 'length', 'yellow', 'number'],
      [4, 'leader epoch', 'yellow', 'number'],
      [1, 'magic', 'yellow', 'number'],
      [4, 'crc', 'yellow'],
      [2, 'attributes', 'blue', 'number'],
      [4, 'last offset delta', 'blue', 'number'],
      [8, 'base timestamp', 'blue'],
      [8, 'max timestamp', 'blue'],
      [8, 'producer id', 'blue', 'number'],
      [2, 'producer epoch', 'blue', 'number'],
      [4, 'base sequence', 'blue', 'number'],
      [4, 'records', 'blue', 'number'],
      [1, 'length', 'green'],
      [1, 'attributes', 'green'],
      [1, 'time delta', 'green'],
      [1, 'offset delta', 'green'],
      [1, 'length', 'green'],
      [4, 'key', 'green', 'text'],
      [1, 'length', 'green'],
      [6, 'value', 'green', 'text'],
      [1, 'headers', 'green'],
    ]),
    legend: { yellow: 'header, outside the checksum', blue: 'rest of the header', green: 'record' },
    caption: 'Encoded by Apache Kafka.',
  },
  validation: {
    title:
      'A leader rejects a batch as a whole, stores it as received, or rebuilds it with the codec of the topic',
    drawing: graph(
      { columns: 2, rowHeight: 84, gap: 50 },
      {
        header: [0, 0, 'Does the header match the records?'],
        topic: [0, 1, 'Does the topic accept every key and timestamp?'],
        codec: [0, 2, 'Is the topic codec "producer", or that of the batch?'],
        rejected: [1, 1, 'rejected: nothing is appended', 'red'],
        rebuilt: [1, 2, 'rebuilt: recompressed with the topic codec', 'yellow'],
        inPlace: [0, 3, 'in place: the leader sets base offset and leader epoch', 'green'],
      },
      [
        ['header', 'topic', 'yes'],
        ['header', 'rejected', 'no'],
        ['topic', 'codec', 'yes'],
        ['topic', 'rejected', 'no'],
        ['codec', 'rebuilt', 'no'],
        ['codec', 'inPlace', 'yes'],
      ],
    ),
  },
  log: {
    title:
      'A log of three segments before a power failure and after the recovery, which removes an incomplete batch',
    drawing: logs({
      head: ['segment', '0.log', '', '20.log', '', '40.log', ''],
      rows: [
        [
          'written',
          ...cells('green', '0–9', '10–19', '20–29', '30–39'),
          ...cells('yellow', '40–49', '50–59'),
        ],
        [
          'after a power\nfailure',
          ...cells('green', '0–9', '10–19', '20–29', '30–39', '40–49'),
          ...cells('red', '50–'),
        ],
        ['after the\nrecovery', ...cells('green', '0–9', '10–19', '20–29', '30–39', '40–49')],
      ],
      marks: [[4, 'recovery point 40']],
    }),
    legend: { green: 'on disk', yellow: 'perhaps only in the page cache', red: 'incomplete' },
    caption: 'Each cell is a batch. Real file names have 20 digits.',
  },
  index: {
    title: 'A segment of seven batches, three of which have entries in the offset index and the time index',
    drawing: logs({
      head: ['position', 0, 131, 289, 386, 519, 672, 879],
      rows: [
        [
          '.log',
          ...cells('plain', '0–1', '2–4', '5', '6–7'),
          ...cells('yellow', '8–9'),
          ...cells('green', '10–13'),
          ...cells('plain', '14–16'),
        ],
        [
          '.index',
          ...gaps(2),
          ...cells('blue', '5 at\n289'),
          ...gaps(1),
          ...cells('blue', '9 at\n519'),
          ...gaps(1),
          ...cells('blue', '16 at\n879'),
        ],
        [
          '.timeindex',
          ...gaps(2),
          ...cells('blue', '3 s\n→ 5'),
          ...gaps(1),
          ...cells('blue', '5 s\n→ 9'),
          ...gaps(1),
          ...cells('blue', '8 s\n→ 16'),
        ],
      ],
    }),
    legend: { blue: 'entry', yellow: 'the search for offset 12 begins', green: 'it ends' },
    caption: 'Written by Apache Kafka 4.3.1. Times are seconds after 22:30:00.',
  },
  retention: {
    title:
      'A retention check deletes one segment below the log start offset and one because of the size of the log',
    drawing: logs({
      head: ['segment', 0, 120, 245, 370, '480, active'],
      rows: [
        [
          'before',
          ...cells('red', '400 bytes'),
          ...cells('yellow', '400 bytes'),
          ...cells('green', '400 bytes', '400 bytes', '400 bytes'),
        ],
        ['after', ...cells('absent', '', ''), ...cells('green', '400 bytes', '400 bytes', '400 bytes')],
      ],
      marks: [[2, 'new log start offset 245']],
    }),
    legend: { red: 'below the log start offset 150', yellow: 'beyond retention.bytes=1200', green: 'kept' },
  },
  tiered: {
    title: 'The remote tier has the segments 0 to 15, the disk has 15 and 20, and the log begins at offset 0',
    drawing: logs({
      head: ['segment', 0, 5, 10, 15, '20, active'],
      rows: [
        ['remote tier', ...cells('blue', '0–4', '5–9', '10–14', '15–19')],
        ['disk', ...cells('absent', '', '', ''), ...cells('green', '15–19'), ...cells('yellow', '20–22')],
      ],
      marks: [
        [0, 'log start\noffset 0'],
        [3, 'local log start\noffset 15'],
      ],
    }),
    legend: { blue: 'copy', green: 'copied, kept by the local retention', yellow: 'not copied yet' },
  },
  compaction: {
    title:
      'A cleaning removes the records whose key has a later offset in the offset map, and moves no record',
    drawing: logs({
      head: ['offset', 0, 1, 2, 3, 4, 5, 6, 7, 8, 9],
      rows: [
        [
          'before',
          ...cells('red', 'a', 'b'),
          ...cells('green', 'c', 'd'),
          ...cells('red', 'a'),
          ...cells('green', 'b ∅', 'a', 'e'),
          ...cells('plain', 'c', 'a'),
        ],
        ['offset map', ...gaps(5), ...cells('blue', 'b: 5', 'a: 6', 'e: 7')],
        [
          'after',
          ...gaps(2),
          ...cells('green', 'c', 'd'),
          ...gaps(1),
          ...cells('green', 'b ∅', 'a', 'e'),
          ...cells('plain', 'c', 'a'),
        ],
      ],
      marks: [
        [4, 'the dirty part\nbegins'],
        [8, 'the active\nsegment begins'],
      ],
    }),
    legend: { red: 'replaced', green: 'kept', plain: 'not cleaned yet' },
    caption: 'Letters are keys. ∅ marks a tombstone.',
  },
  directories: {
    title: 'A broker with two log directories, of which one has failed and one still serves its partitions',
    drawing: graph(
      { columns: 4, rowHeight: 66, gap: 12 },
      {
        broker: [1.5, 0, 'broker 1', 'blue'],
        first: [0.5, 1, 'data/\nonline', 'green'],
        second: [2.5, 1, 'data-2/\noffline', 'red'],
        metadata: [0, 2, 'metadata log', 'green'],
        zero: [1, 2, 'orders-0', 'green'],
        one: [2, 2, 'orders-1', 'red'],
        two: [3, 2, 'payments-0', 'red'],
      },
      [
        ['broker', 'first'],
        ['broker', 'second'],
        ['first', 'metadata'],
        ['first', 'zero'],
        ['second', 'one'],
        ['second', 'two'],
      ],
    ),
    legend: { green: 'served', red: 'KAFKA_STORAGE_ERROR' },
  },
  legacy: {
    title: 'The 39 bytes of a message of format 1, field by field',
    drawing: bytes(fixture('batches/batches-legacy', 'v1-none-one'), [
      [8, 'offset', 'yellow', 'number'],
      [4, 'size', 'yellow', 'number'],
      [4, 'crc', 'yellow'],
      [1, 'magic', 'blue', 'number'],
      [1, 'attributes', 'blue', 'number'],
      [8, 'timestamp', 'blue', 'number'],
      [4, 'length', 'blue', 'number'],
      [3, 'key', 'green', 'text'],
      [4, 'length', 'blue', 'number'],
      [2, 'value', 'green', 'text'],
    ]),
    legend: { yellow: 'outside the checksum', blue: 'other fields of each message', green: 'data' },
    caption: 'Encoded by Apache Kafka. Format 0 has no timestamp.',
  },
};
