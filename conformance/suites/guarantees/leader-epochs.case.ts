import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { untilNamed } from '../../driver/client/kept-leaders.ts';
import { isRetriable } from '../../driver/client/retriable-errors.ts';
import { preparation, promised } from '../../driver/waits.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { createDurableTopic, type PartitionView } from '../../testkit/cluster/durable-topics.ts';
import { Partition, partitionApis } from '../../testkit/cluster/partition-requests.ts';
import { Traffic } from '../../testkit/records/traffic.ts';

type Row = { readonly errorCode: number } | undefined;

/**
 * The requests with current_leader_epoch: since which version, and which requirement covers it without an
 * election.
 */
const fencedRequests: readonly {
  readonly api: string;
  readonly since: number;
  readonly rule: RequirementId;
  ask(partition: Partition, leader: number, currentLeaderEpoch: number): Promise<Row>;
}[] = [
  {
    api: 'Fetch',
    since: 9,
    rule: 'FET-010',
    ask: (partition, leader, currentLeaderEpoch) => partition.fetch(leader, 0n, { currentLeaderEpoch }),
  },
  {
    api: 'ListOffsets',
    since: 4,
    rule: 'LOF-011',
    ask: (partition, leader, currentLeaderEpoch) => partition.listLatest(leader, { currentLeaderEpoch }),
  },
  {
    api: 'OffsetForLeaderEpoch',
    since: 2,
    rule: 'OLE-006',
    ask: (partition, leader, epoch) => partition.endOfEpoch(leader, epoch, epoch),
  },
];

/** Returns the requests in which the leader checks the epoch at all, and reports a failure for the others. */
async function checkedRequests(
  { canCheck, expect }: CaseContext,
  partition: Partition,
  { leader, leaderEpoch }: PartitionView,
): Promise<typeof fencedRequests> {
  const offered = fencedRequests.filter(({ api, since }) => canCheck({ [api]: since }));
  if (offered.length === 0) canCheck({ Fetch: 9 }, 'GUA-024');
  const checked = [];
  for (const request of offered) {
    const errorCode = (await request.ask(partition, leader, leaderEpoch + 100))?.errorCode;
    if (errorCode !== errorCodes.NONE) checked.push(request);
    else
      expect
        .undeclared(request.rule, errorCode, `error code of ${request.api} with a later epoch`)
        .isError('UNKNOWN_LEADER_EPOCH');
  }
  return checked;
}

export default defineCase({
  id: 'guarantees/leader-epochs',
  why: 'A consumer uses leader epochs to detect an election and to check whether the log still has its position.',
  checks: ['GUA-023', 'GUA-024', 'GUA-025'],
  nodes: 3,
  needs: ['kill'],
  apis: { ...partitionApis, Metadata: 7 },
  destructive: true,
  sharesFaults: true,
  minEvidence: { elections: 1 },

  async run(context) {
    // Kill the leader. Its successor must have a higher leader epoch, fence requests with the former epoch,
    // and report where that epoch ended.
    const { expect, evidence, topicName, untestable } = context;
    const brokers = new Brokers(context);
    const partition = new Partition(brokers, topicName());
    await createDurableTopic(brokers, partition.topic);
    const traffic = await Traffic.begin(partition);
    const ownView = async () => {
      await traffic.write();
      const found = await untilNamed(
        async () => await partition.led(traffic.leader),
        (view) => !view || view.leader === traffic.leader,
      );
      return found?.leader === traffic.leader ? found : undefined;
    };

    // If every broker accepts writes, as on shared storage, the leader epoch need not rise.
    const isServedByAll = (await traffic.writeAt(brokers.others(traffic.leader)[0]!)) !== undefined;
    const lastOfOldEpoch = await traffic.write();
    const before = await brokers.waitFor(preparation('a broker that reports itself as leader'), ownView);
    if (before.leaderEpoch === -1) untestable('Metadata has no leader epochs');
    const fencing = await checkedRequests(context, partition, before);
    await traffic.killLeader();
    const firstOfNewEpoch = await traffic.write();
    const after = await brokers.waitFor(partition.awaited('a new leader that names itself'), ownView);
    evidence('elections');
    const least = before.leaderEpoch + (isServedByAll ? 0 : 1);
    expect('GUA-023', after.leaderEpoch, 'leader epoch of the new leader', 'cluster-state')
      .atLeast(least)
      .orStop();
    if (after.leaderEpoch === before.leaderEpoch)
      untestable('every broker serves the partition, and the leader epoch stays the same');

    await context.eachExample(fencing, async ({ api, ask }) => {
      const { errorCode } = await brokers.waitFor(
        promised('GUA-024', `a response of the leader to ${api}`),
        async () => {
          const row = await partition.atLeader((leader) => ask(partition, leader, before.leaderEpoch));
          return row?.errorCode === errorCodes.NOT_LEADER_OR_FOLLOWER ? undefined : row;
        },
      );
      expect('GUA-024', errorCode, `error code of ${api} with the former epoch`).isError(
        'FENCED_LEADER_EPOCH',
      );
    });

    if (!context.canCheck({ OffsetForLeaderEpoch: 2 }, 'GUA-025')) return;
    const end = await brokers.waitFor(promised('GUA-025', 'the end of the former epoch'), async () => {
      const now = await partition.led();
      const row = now && (await partition.endOfEpoch(now.leader, before.leaderEpoch, now.leaderEpoch));
      return row && !isRetriable(row.errorCode) ? row : undefined;
    });
    expect('GUA-025', end.errorCode, 'error code of OffsetForLeaderEpoch').isError('NONE').orStop();
    expect('GUA-025', end.endOffset, 'end offset of the former epoch').atLeast(lastOfOldEpoch.offset + 1n);
    expect('GUA-025', end.endOffset, 'end offset of the former epoch').atMost(firstOfNewEpoch.offset);
  },
});
