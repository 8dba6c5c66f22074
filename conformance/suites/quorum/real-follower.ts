/** Helpers of `quorum/played-leader`, in which the real controller follows a fake leader. */
import type { CaseContext } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { describeConfigs, TOPIC } from '../../testkit/admin/configs.ts';
import type { FakeQuorum } from '../../testkit/peers/fake-quorum.ts';
import type { Answer, FakeQuorumMember, Received } from '../../testkit/peers/fake-quorum-member.ts';

/** Settings of a topic that the fake leaders change, each once. */
export const [committedKey, removedKey, snapshotKey] = [
  'retention.bytes',
  'retention.ms',
  'max.message.bytes',
];
export const changedValue = '1000';

const positionOf = (fetch: Received | undefined): unknown[] => [
  fetch?.partition.fetchOffset,
  fetch?.partition.lastFetchedEpoch,
];

/**
 * Expects that the real controller copies the whole log of the fake leader, and then fetches from its end.
 */
export async function expectCopied(
  { expect }: Pick<CaseContext, 'expect'>,
  quorum: FakeQuorum,
  id: 'QUO-086' | 'QUO-073' | 'SNP-009',
): Promise<void> {
  const { epoch, endOffset } = quorum.log.end;
  const fetch = await quorum.next(
    quorum.leader!,
    'Fetch',
    ({ partition }) => partition.fetchOffset === endOffset,
  );
  expect(id, positionOf(fetch), 'offset and last epoch of the Fetch at the end of the log')
    .equals([endOffset, epoch])
    .orStop();
}

/** Lists which of the three settings have the value, at the controller and at the broker. */
export async function appliedSettings(
  { client, topicName }: CaseContext,
  quorum: FakeQuorum,
): Promise<string[][]> {
  const keys = [committedKey, removedKey, snapshotKey];
  const resources = [{ resourceType: TOPIC, resourceName: topicName('kept'), configurationKeys: keys }];
  const [atController] = asList((await quorum.controller.call('DescribeConfigs', { resources })).results);
  const atBroker = [...(await describeConfigs(client, TOPIC, topicName('kept'), keys)).values()];
  return [asList(atController?.configs), atBroker].map((rows) =>
    keys.filter((key) => rows.some((row) => row.name === key && row.value === changedValue)),
  );
}

export async function untilApplied(
  context: CaseContext,
  quorum: FakeQuorum,
  key: string,
): Promise<string[][]> {
  return await quorum.eventually(
    async () => await appliedSettings(context, quorum),
    (nodes) => nodes.every((keys) => keys.includes(key)),
  );
}

/**
 * Lets `change` answer one request of the real controller: the first for which it returns a response. Returns
 * the Fetch that follows.
 */
export async function answerOnce(
  quorum: FakeQuorum,
  api: string,
  change: (request: Received) => Answer | undefined,
): Promise<Received | undefined> {
  const leader = quorum.leader as FakeQuorumMember;
  let from: number | undefined;
  const once = (request: Received): Answer | undefined => {
    const answer = request.replicaId === quorum.node && from === undefined ? change(request) : undefined;
    if (answer !== undefined) from = leader.received.length;
    return answer;
  };
  leader.answers = { [api]: once };
  const isNext = ({ api: name, replicaId }: Received): boolean =>
    name === 'Fetch' && replicaId === quorum.node;
  return await quorum.eventually(() =>
    from === undefined ? undefined : leader.received.slice(from).find(isNext),
  );
}
