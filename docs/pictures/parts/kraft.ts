/** Pictures of the chapters on KRaft mode. */
import { ROLE_TRANSITIONS } from '../../../reference/cluster/quorum/roles.ts';
import { edgesOfEvents, graph } from '../drawing/graph.ts';
import { cells, gaps, logs } from '../drawing/logs.ts';
import { sequence } from '../drawing/sequence.ts';
import type { Picture } from '../drawing/svg.ts';

const electionEvents: readonly (string | undefined)[] = ['timeout', 'majority', 'resignation'];

export const kraft: Readonly<Record<string, Picture>> = {
  quorum: {
    title: 'A record of the metadata log is committed when two of three voters have it',
    drawing: logs({
      head: ['offset', 96, 97, 98, 99, 100, 101],
      rows: [
        ['voter 1, leader', ...cells('green', '5', '5', '5', '5'), ...cells('yellow', '5', '5')],
        ['voter 2', ...cells('green', '5', '5', '5', '5')],
        ['voter 3', ...cells('green', '5', '5')],
        ['a broker, no vote', ...cells('green', '5', '5', '5')],
      ],
      marks: [[4, 'high watermark 100']],
    }),
    legend: { green: 'committed', yellow: 'not committed yet' },
    caption: 'Each cell shows the epoch of its record.',
  },
  'quorum-roles': {
    title: 'The roles through which timeouts and majorities lead a voter',
    drawing: graph(
      { columns: 3, rowHeight: 84, gap: 72 },
      {
        Follower: [0, 0, 'Follower', 'blue'],
        Prospective: [1, 0, 'Prospective', 'yellow'],
        Candidate: [2, 0, 'Candidate', 'yellow'],
        Leader: [2, 1, 'Leader', 'green'],
        Unattached: [1, 1, 'Unattached'],
        Resigned: [1.5, 2, 'Resigned'],
      },
      edgesOfEvents(ROLE_TRANSITIONS).filter(([, , event]) => electionEvents.includes(event)),
    ),
    caption:
      'In every role, a voter that learns of a new leader becomes a Follower. The table has all events.',
  },
  membership: {
    title: 'A broker reads the metadata log, registers, and is unfenced by a heartbeat',
    drawing: sequence(
      ['broker 2', 'controller'],
      [
        ['broker 2', 'controller', 'Fetch of the metadata log'],
        ['controller', 'broker 2', 'records 0 to 12', 'response'],
        ['broker 2', 'controller', 'BrokerRegistration'],
        ['controller', 'controller', 'writes it at offset 13'],
        ['controller', 'broker 2', 'broker epoch 13', 'response'],
        ['broker 2', 'controller', 'Fetch, which returns record 13'],
        ['broker 2', 'controller', 'BrokerHeartbeat: has applied offset 13'],
        ['controller', 'controller', 'writes "broker 2 is unfenced"'],
        ['controller', 'broker 2', 'not fenced', 'response'],
        ['broker 2', 'broker 2', 'accepts clients'],
      ],
    ),
  },
  'metadata-snapshots': {
    title: 'A starting node loads the newest snapshot and reads only the log after it',
    drawing: logs({
      head: ['offsets', '0–397', '398–741', '742–818', 'from 819'],
      rows: [
        [
          'log',
          ...cells('absent', 'first segment', 'second segment'),
          ...cells('green', 'second segment', 'third segment'),
        ],
        ['snapshot', ...gaps(1), ...cells('green', 'the state before 742')],
      ],
      marks: [[2, 'end offset of the snapshot']],
    }),
    legend: { green: 'read at startup', absent: 'not read' },
  },
  migration: {
    title: 'The four steps of a migration, with the mode of the brokers and the stores that are written',
    drawing: logs({
      head: ['after', 'step 1', 'step 2', 'step 3', 'step 4'],
      rows: [
        ['controller', ...cells('yellow', 'a broker'), ...cells('blue', 'quorum', 'quorum', 'quorum')],
        [
          'brokers',
          ...cells('yellow', 'ZooKeeper mode', 'ZooKeeper mode'),
          ...cells('blue', 'KRaft mode', 'KRaft mode'),
        ],
        ['ZooKeeper', ...cells('yellow', 'decides', 'is a copy', 'is a copy'), ...cells('absent', 'unused')],
        ['metadata log', ...cells('absent', 'no topics'), ...cells('blue', 'decides', 'decides', 'decides')],
      ],
      marks: [[3, 'no way back']],
    }),
  },
};
