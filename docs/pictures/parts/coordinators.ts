/** Pictures of the chapters on groups and transactions. */
import { GROUP_TRANSITIONS } from '../../../reference/coordinators/groups/group-states.ts';
import { edgesOfEvents, graph } from '../drawing/graph.ts';
import { cells, logs } from '../drawing/logs.ts';
import { sequence } from '../drawing/sequence.ts';
import type { Picture } from '../drawing/svg.ts';

export const coordinators: Readonly<Record<string, Picture>> = {
  groups: {
    title: 'A second consumer joins a classic group, and both get their partitions in a rebalance',
    drawing: sequence(
      ['A', 'coordinator', 'B'],
      [
        'generation 1: A reads partitions 0 and 1',
        ['B', 'coordinator', 'JoinGroup'],
        ['A', 'coordinator', 'Heartbeat'],
        ['coordinator', 'A', 'REBALANCE_IN_PROGRESS', 'refusal'],
        ['A', 'coordinator', 'JoinGroup'],
        ['coordinator', 'A', 'generation 2, members A and B', 'response'],
        ['coordinator', 'B', 'generation 2', 'response'],
        ['B', 'coordinator', 'SyncGroup'],
        ['A', 'coordinator', 'SyncGroup: A gets 0, B gets 1'],
        ['coordinator', 'A', 'partition 0', 'response'],
        ['coordinator', 'B', 'partition 1', 'response'],
      ],
    ),
  },
  'group-states': {
    title: 'The four states of a classic group, and the events that change them',
    drawing: graph(
      { columns: 2, rowHeight: 90, gap: 130 },
      {
        Empty: [0.5, 0, 'Empty'],
        PreparingRebalance: [0.5, 1, 'PreparingRebalance', 'yellow'],
        Stable: [0, 2, 'Stable', 'green'],
        CompletingRebalance: [1, 2, 'CompletingRebalance', 'yellow'],
      },
      edgesOfEvents(GROUP_TRANSITIONS),
    ),
  },
  'consumer-groups': {
    title: 'A consumer gives up two partitions before the coordinator gives them to a new member',
    drawing: sequence(
      ['A', 'coordinator', 'B'],
      [
        'group epoch 2: A has partitions 0, 1, 2 and 3',
        ['B', 'coordinator', 'epoch 0: joins'],
        ['coordinator', 'B', 'epoch 3: none yet', 'response'],
        ['A', 'coordinator', 'epoch 2'],
        ['coordinator', 'A', 'epoch 2: only 0, 1', 'response'],
        ['A', 'coordinator', 'epoch 2, has 0, 1'],
        ['coordinator', 'A', 'epoch 3: 0, 1', 'response'],
        ['B', 'coordinator', 'epoch 3'],
        ['coordinator', 'B', 'epoch 3: 2, 3', 'response'],
      ],
    ),
    caption: 'Every request is a ConsumerGroupHeartbeat.',
  },
  'committed-offsets': {
    title: 'A consumer has read beyond its committed offset, so its successor reads three records again',
    drawing: logs({
      head: ['offset', 2, 3, 4, 5, 6, 7, 8, 9],
      rows: [
        [
          'orders-0',
          ...cells('green', 'c', 'd', 'e'),
          ...cells('yellow', 'f', 'g', 'h'),
          ...cells('plain', 'i', 'j'),
        ],
      ],
      marks: [
        [3, 'committed offset 5'],
        [6, 'position of A: 8'],
      ],
    }),
    legend: { green: 'done', yellow: 'read again if A crashes now', plain: 'not read yet' },
  },
  idempotence: {
    title:
      'A leader recognises a repeated batch by its sequence numbers and returns the offset of the first attempt',
    drawing: sequence(
      ['producer 7', 'leader'],
      [
        ['producer 7', 'leader', 'Produce: sequences 0 to 2'],
        ['leader', 'leader', 'appends offsets 40 to 42'],
        'the response is lost',
        ['producer 7', 'leader', 'Produce: sequences 0 to 2'],
        ['leader', 'leader', 'knows the batch, appends nothing'],
        ['leader', 'producer 7', 'base offset 40', 'response'],
        ['producer 7', 'leader', 'Produce: sequences 5 to 6'],
        ['leader', 'producer 7', 'OUT_OF_ORDER_SEQUENCE_NUMBER', 'refusal'],
      ],
    ),
  },
  transactions: {
    title:
      'The coordinator stores the decision to commit, responds to the producer, and then has a marker written to each partition',
    drawing: sequence(
      ['producer', 'coordinator', 'orders-0', 'payments-3'],
      [
        ['producer', 'coordinator', 'InitProducerId'],
        ['producer', 'coordinator', 'AddPartitionsToTxn'],
        ['coordinator', 'coordinator', 'stores Ongoing'],
        ['producer', 'orders-0', 'Produce'],
        ['producer', 'payments-3', 'Produce'],
        ['producer', 'coordinator', 'EndTxn: commit'],
        ['coordinator', 'coordinator', 'stores PrepareCommit'],
        ['coordinator', 'producer', 'error 0', 'response'],
        ['coordinator', 'orders-0', 'commit marker'],
        ['coordinator', 'payments-3', 'commit marker'],
        ['coordinator', 'coordinator', 'stores CompleteCommit'],
      ],
    ),
  },
  markers: {
    title:
      'Three producers write to one partition, and the last stable offset waits for the earliest open transaction',
    drawing: logs({
      head: ['offset', 0, 1, 2, 3, 4, 5, 6, 7, 8],
      rows: [
        [
          'log',
          ...cells('green', 'A'),
          ...cells('red', 'B'),
          ...cells('plain', '–'),
          ...cells('green', 'A'),
          ...cells('yellow', 'C'),
          ...cells('red', 'B\nend'),
          ...cells('yellow', 'B'),
          ...cells('green', 'A\nend'),
          ...cells('yellow', 'C'),
        ],
        ['LSO\nafter it', ...cells('absent', '0', '0', '0', '0', '0', '0', '0', '4', '4')],
      ],
      marks: [[4, 'last stable offset (LSO) 4']],
    }),
    legend: { green: 'committed', red: 'aborted', yellow: 'open', plain: 'not transactional' },
    caption: 'Letters are producers. "end" is a marker: abort at offset 5, commit at offset 7.',
  },
};
