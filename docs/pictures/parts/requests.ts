/** Pictures of the chapters on requests. */
import { bytes } from '../drawing/bytes.ts';
import { graph } from '../drawing/graph.ts';
import { cells, logs } from '../drawing/logs.ts';
import { sequence } from '../drawing/sequence.ts';
import type { Picture } from '../drawing/svg.ts';
import { fixture } from '../sources.ts';

function framed(message: Buffer): Buffer {
  const length = Buffer.alloc(4);
  length.writeInt32BE(message.length);
  return Buffer.concat([length, message]);
}

export const requests: Readonly<Record<string, Picture>> = {
  clients: {
    title:
      'A consumer that advances only by the records that it delivers never passes a batch that compaction has emptied',
    drawing: logs({
      head: ['offset', 0, 1, 2, 3, 4, 5, 6, 7, 8],
      rows: [
        [
          'the log',
          ...cells('green', 'a', 'b', 'c'),
          ...cells('absent', '', '', ''),
          ...cells('blue', 'g', 'h', 'i'),
        ],
      ],
      marks: [
        [3, 'after the last record\nthat was delivered'],
        [6, 'after the last batch\nthat was returned'],
      ],
    }),
    legend: { green: 'delivered', blue: 'not delivered yet' },
  },
  protocol: {
    title: 'The 27 bytes of a Metadata request: length, header and body',
    drawing: bytes(framed(fixture('wire/requests-4.3.1', 'MetadataRequest-v1-mixed-3')), [
      [4, 'length', 'yellow', 'number'],
      [2, 'api key', 'blue', 'number'],
      [2, 'version', 'blue', 'number'],
      [4, 'correlation id', 'blue', 'number'],
      [2, 'length', 'blue', 'number'],
      [9, 'client id', 'blue', 'text'],
      [4, 'topics', 'green', 'number'],
    ]),
    legend: { yellow: 'frame', blue: 'header', green: 'body' },
    caption: 'Encoded by Apache Kafka 4.3.1.',
  },
  requests: {
    title:
      'A Produce request passes a network thread, the request queue, a handler, the purgatory and a response queue',
    drawing: graph(
      { columns: 3, rowHeight: 100 },
      {
        read: [0, 0, 'reads a whole frame, mutes the connection', 'blue'],
        queue: [1, 0, 'request queue\none for the broker, 500 requests'],
        handle: [2, 0, 'validates the batch, appends it to the log', 'green'],
        purgatory: [2, 1, 'purgatory\nwaits for the replicas, without a thread', 'yellow'],
        responses: [1, 1, 'response queue\none for each network thread'],
        send: [0, 1, 'sends the response, unmutes the connection', 'blue'],
      },
      [
        ['read', 'queue'],
        ['queue', 'handle'],
        ['handle', 'purgatory', 'acks=−1'],
        ['handle', 'responses', 'acks=1'],
        ['purgatory', 'responses'],
        ['responses', 'send'],
        ['send', 'read', 'next request'],
      ],
    ),
    legend: { blue: 'network thread', green: 'request handler' },
  },
  purgatory: {
    title: 'A Fetch waits in the purgatory until two appends have brought enough bytes',
    drawing: sequence(
      ['consumer', 'leader', 'producer'],
      [
        ['consumer', 'leader', '0 ms: Fetch, 1,000 bytes or 500 ms'],
        ['leader', 'leader', '0 bytes: the Fetch waits'],
        ['producer', 'leader', '120 ms: Produce, 600 bytes'],
        ['leader', 'leader', '600 bytes: it still waits'],
        ['producer', 'leader', '200 ms: Produce, 600 bytes'],
        ['leader', 'consumer', '200 ms: 1,200 bytes', 'response'],
        '500 ms: the timeout no longer has an effect',
      ],
    ),
  },
  metadata: {
    title: 'A client looks up the leader, caches it, and refreshes its metadata after an error',
    drawing: sequence(
      ['client', 'broker 1', 'broker 2'],
      [
        ['client', 'broker 1', 'ApiVersions, then Metadata for orders'],
        ['broker 1', 'client', 'orders-0: leader 2, epoch 4', 'response'],
        ['client', 'broker 2', 'Produce, many times'],
        'the controller makes broker 1 the leader, with epoch 5',
        ['client', 'broker 2', 'Produce'],
        ['broker 2', 'client', 'NOT_LEADER_OR_FOLLOWER', 'refusal'],
        ['client', 'broker 2', 'Metadata for orders'],
        ['broker 2', 'client', 'orders-0: leader 1, epoch 5', 'response'],
        ['client', 'broker 1', 'Produce'],
      ],
    ),
  },
  produce: {
    title: 'A leader responds to acks=1 after its own append, and acks=−1 when the follower has the records',
    drawing: sequence(
      ['producer', 'leader', 'follower'],
      [
        ['producer', 'leader', 'Produce: 3 records'],
        ['leader', 'leader', 'appends offsets 40 to 42'],
        ['leader', 'producer', 'with acks=1: base offset 40', 'response'],
        ['follower', 'leader', 'Fetch from 40'],
        ['leader', 'follower', 'records 40 to 42', 'response'],
        ['follower', 'leader', 'Fetch from 43'],
        ['leader', 'leader', 'high watermark 43'],
        ['leader', 'producer', 'with acks=−1: base offset 40', 'response'],
      ],
    ),
  },
  fetch: {
    title:
      'Log start offset, last stable offset, high watermark and log end offset limit what each reader gets',
    drawing: logs({
      head: ['offset', 2, 3, 4, 5, 6, 7, 8, 9],
      rows: [
        [
          'log',
          ...cells('plain', 'a', 'b', 'c'),
          ...cells('yellow', 'tx'),
          ...cells('plain', 'd'),
          ...cells('yellow', 'tx'),
          ...cells('plain', 'e', 'f'),
        ],
        ['read committed', ...cells('green', 'a', 'b', 'c')],
        ['read uncommitted', ...cells('green', 'a', 'b', 'c', 'tx', 'd', 'tx')],
        ['followers', ...cells('green', 'a', 'b', 'c', 'tx', 'd', 'tx', 'e', 'f')],
      ],
      marks: [
        [0, 'log start\noffset 2'],
        [3, 'last stable\noffset 5'],
        [6, 'high\nwatermark 8'],
        [8, 'log end\n10'],
      ],
    }),
    legend: { yellow: 'in an open transaction', green: 'readable' },
  },
  'zero-copy': {
    title:
      'With zero copy, records go from the page cache to the socket without passing through the memory of the broker',
    drawing: graph(
      { columns: 3, rowHeight: 80, gap: 70 },
      {
        disk: [0, 0, 'disk'],
        cache: [1, 0, 'page cache', 'blue'],
        socket: [2, 0, 'socket', 'blue'],
        buffer: [1.5, 1, 'buffer of the broker', 'yellow'],
      },
      [
        ['disk', 'cache', 'if missing'],
        ['cache', 'socket', 'sendfile'],
        ['cache', 'buffer', 'read'],
        ['buffer', 'socket', 'write'],
      ],
    ),
    legend: { blue: 'memory of the kernel', yellow: 'memory of the process' },
  },
  offsets: {
    title: 'A log of five records with their timestamps and leader epochs',
    drawing: logs({
      head: ['offset', 38, 39, 40, 41, 42],
      rows: [
        [
          'timestamp',
          ...cells('plain', '1000'),
          ...cells('green', '1030'),
          ...cells('plain', '1020', '1040', '1050'),
        ],
        ['leader epoch', ...cells('blue', '0', '0'), ...cells('yellow', '2', '2', '2')],
      ],
      marks: [
        [0, 'earliest\n38'],
        [2, 'end of epoch 0\n40'],
        [5, 'latest\n43'],
      ],
    }),
    legend: { green: 'the first record at or after the time 1020' },
  },
  'fetch-sessions': {
    title: 'After the first Fetch of a session, requests and responses name only the partitions that changed',
    drawing: sequence(
      ['client', 'broker'],
      [
        ['client', 'broker', 'no session, epoch 0\norders-0 from 0, orders-1 from 0'],
        ['broker', 'client', 'session 7\norders-0: records 0 to 2; orders-1: none', 'response'],
        ['client', 'broker', 'session 7, epoch 1\norders-0 from 3'],
        ['broker', 'client', 'after the wait: no partitions', 'response'],
        ['client', 'broker', 'session 7, epoch 2\nno partitions'],
        'a record is appended to orders-1',
        ['broker', 'client', 'orders-1: record 0', 'response'],
      ],
    ),
  },
  quotas: {
    title:
      'A producer exceeds its quota, gets its response at once with a throttle time, and is served again after that time',
    drawing: sequence(
      ['producer', 'broker'],
      [
        ['producer', 'broker', 'Produce of 100,106 bytes'],
        ['broker', 'broker', 'appends; the quota is 9,000 bytes a second'],
        ['broker', 'producer', 'offset 0, throttle time 1,123 ms', 'response'],
        'For 1,123 ms the producer sends nothing, and the broker reads nothing from the connection',
        ['producer', 'broker', 'the next Produce'],
        ['broker', 'producer', 'immediate response', 'response'],
      ],
    ),
  },
};
