/** Counterexamples in which a leader treats a record as committed too early. */
import { isAnswered, type Step } from '../../model/scenario.ts';
import { after, type Counterexample, counterexample, killLeader, writePastBroker2 } from './define.ts';

const read = (text: string): Step => ({
  title: 'Read from broker 1',
  text,
  actions: [['consume', 1]],
  until: ({ client }) => client.readValues !== undefined,
});

export const committing: readonly Counterexample[] = [
  counterexample({
    id: 'early-acknowledgement',
    title: 'A leader acknowledges before it replicates',
    rule: 'acks=all waits for the ISR',
    mutant: 'ISR-020-a',
    brokers: 2,
    minIsr: 1,
    steps: [
      writePastBroker2('Only the leader has r1, and broker 2 is still in the ISR.', after(300)),
      killLeader(1, 'The controller elects broker 2.'),
    ],
    kept: { leader: 2, values: '', text: 'r1 was never acknowledged, so the producer can send it again.' },
    lost: 'r1 was acknowledged, and the new leader does not have it.',
  }),
  counterexample({
    id: 'early-read',
    title: 'A consumer reads above the high watermark',
    rule: 'Consumers read only below the high watermark',
    mutant: 'GUA-015-a',
    brokers: 2,
    minIsr: 1,
    steps: [
      writePastBroker2('Only the leader has r1, so the high watermark stays at 0.', after(300)),
      read('A consumer fetches from offset 0.'),
      killLeader(1, 'The controller elects broker 2.'),
    ],
    kept: { leader: 2, values: '', text: 'r1 is gone, but it was neither acknowledged nor read.' },
    lost: 'The consumer has read r1, which the partition no longer has.',
  }),
  counterexample({
    id: 'unconfirmed-shrink',
    title: 'A leader shrinks the ISR on its own',
    rule: 'A follower counts until the controller has removed it',
    mutant: 'ISR-004-a',
    brokers: 2,
    minIsr: 1,
    steps: [
      {
        title: 'Cut off broker 1, write r1',
        text: 'Only the client reaches broker 1. The controller elects broker 2, and broker 1 does not learn of it.',
        actions: [
          ['isolate', 1],
          ['write', 1],
        ],
        until: ({ nodes }) => nodes.filter(({ replica }) => replica?.isLeader).length === 2,
      },
      {
        title: 'Wait',
        text: 'Broker 1 proposes an ISR without broker 2. Its request does not reach the controller.',
        actions: [],
        until: after(4_000),
      },
      {
        title: 'Write r2 to broker 1',
        text: 'With each append the leader checks whether the high watermark can advance.',
        actions: [['write', 1]],
        until: isAnswered,
      },
    ],
    kept: { leader: 2, values: '', text: 'Broker 1 keeps waiting for broker 2, and acknowledges nothing.' },
    lost: 'Broker 1 has acknowledged records that the real leader will never get.',
  }),
  counterexample({
    id: 'commit-below-minimum',
    title: 'A leader commits below min.insync.replicas',
    rule: 'The high watermark stops below min.insync.replicas',
    mutant: 'ISR-005-a',
    brokers: 2,
    minIsr: 2,
    steps: [
      writePastBroker2(
        'Broker 2 leaves the ISR, which is then below the minimum of 2. Broker 2 therefore stays eligible.',
        ({ metadata }) => metadata.isr.length === 1,
      ),
      read('A consumer fetches from offset 0.'),
      killLeader(1, 'The ISR is empty, so the controller elects the eligible broker 2.'),
    ],
    kept: { leader: 2, values: '', text: 'r1 is gone, but it was neither acknowledged nor read.' },
    lost: 'The consumer has read r1, which the partition no longer has.',
  }),
  counterexample({
    id: 'late-minimum',
    title: 'A leader commits with an outdated min.insync.replicas',
    rule: 'A new ISR counts only when it arrives in the metadata log',
    mutant: 'ELE-035-a',
    brokers: 2,
    minIsr: 1,
    steps: [
      {
        title: 'Hold back the metadata of broker 1, raise the minimum to 2',
        text: 'Broker 1 still uses the minimum 1. Its heartbeats and proposals pass.',
        actions: [
          ['hold', 3, 1],
          ['minimum', 2, 2],
        ],
        until: after(300),
      },
      writePastBroker2(
        'The controller removes broker 2 from the ISR. With the minimum 2, broker 2 stays eligible.',
        (view) => view.metadata.isr.length === 1 && isAnswered(view),
      ),
      killLeader(1, 'The ISR is empty, so the controller elects the eligible broker 2.'),
    ],
    kept: {
      leader: 2,
      values: '',
      text: 'Broker 1 kept waiting for broker 2, so r1 was never acknowledged.',
    },
    lost: 'r1 was acknowledged, and a clean election has lost it.',
  }),
];
