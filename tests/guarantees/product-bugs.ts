/** Bugs that other brokers have had, as layers before the simulated reference. */

import { asList } from '../../conformance/driver/client/destinations.ts';
import type { Sent } from '../../conformance/driver/security/refusals.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import { withChangedMessages } from '../../conformance/mutants/messages/changed-messages.ts';
import { nameOfCall } from '../../conformance/mutants/messages/disturbed-subject.ts';
import { type Limitation, withRows } from '../../conformance/mutants/messages/limitation.ts';
import { storedRetry } from '../../conformance/mutants/messages/wrong-data.ts';
import { refusal } from '../../conformance/other-subjects/client-cases/proxy/answers.ts';
import { readBatches } from '../../conformance/wire/batch.ts';
import { decodeRequest } from '../../conformance/wire/request.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import type { ErrorName } from '../../spec/protocol/errors.ts';

type Layer = (inner: Subject) => Subject;
type Fate = 'silent' | 'closed' | undefined;

export const changing =
  (...limitations: readonly Limitation[]): Layer =>
  (inner) =>
    withChangedMessages(inner, limitations);

export const refusing = (api: string, error: ErrorName, isRefused: (sent: Sent) => boolean): Layer =>
  changing({
    apis: [api],
    answer: (sent) => (isRefused(sent) ? refusal({ ...sent, request: sent.body }, error) : undefined),
  });

export const partitionsOf = ({ body }: Sent): Tree[] =>
  asList(body.topicData).flatMap(({ name = '', partitionData }) =>
    asList(partitionData).map((row) => ({ ...row, name })),
  );

const requestIn = ({ bytes }: Tree): Sent => decodeRequest(Buffer.from(String(bytes), 'base64').subarray(4));

/** Gives each Produce its fate. `forCluster` is called for each new cluster, which forgets its state. */
const withProduceFates =
  (forCluster: () => (sent: Sent) => Fate): Layer =>
  (inner) => {
    const closed = new Set<unknown>();
    let fateOf = forCluster();

    const call = async (name: string, args: Tree): Promise<unknown> => {
      if (name === 'cluster.start') fateOf = forCluster();
      if (name === 'wire.receive' && closed.delete(args.connection)) return { ok: { closed: true } };

      const isProduce = nameOfCall(name, args) === 'Produce';
      const fate = isProduce && fateOf(requestIn(args));
      if (fate === 'closed') closed.add(args.connection);
      return fate ? { ok: {} } : await inner.call(name as never, args as never);
    };
    return { ...inner, call: call as Subject['call'] };
  };

/** Each partition keeps one of 511 buffers, and a write to a further one waits forever (klite 994301b). */
export const exhaustedBuffers: Layer = withProduceFates(() => {
  const holders = new Set<string>();
  return (sent) => {
    const names = partitionsOf(sent).map(({ name, index }) => `${name}-${index}`);
    for (const name of names) if (holders.size < 511) holders.add(name);
    return names.every((name) => holders.has(name)) ? undefined : 'silent';
  };
});

/** A write to an unknown partition hangs with a lock that all later writes need. */
export const hangingLock: Layer = withProduceFates(() => {
  let isLocked = false;
  return (sent) => {
    isLocked ||= partitionsOf(sent).some(({ index }) => Number(index) > 1_000);
    return isLocked ? 'silent' : undefined;
  };
});

/** KafScale 3e1fb5a. */
export const closesOnSeveralPartitions: Layer = withProduceFates(
  () => (sent) => (partitionsOf(sent).length > 1 ? 'closed' : undefined),
);

/** Every 25th creation that overlaps with another one is acknowledged and lost (KafScale ebfb0a8). */
export const lostCreations: Layer = (inner) => {
  let open = 0;
  let overlaps = 0;
  return changing({
    apis: ['CreateTopics'],
    request: (sent) =>
      ++open > 1 && ++overlaps % 25 === 0 ? { ...sent, body: { ...sent.body, validateOnly: true } } : sent,
    response(body) {
      open--;
      return body;
    },
  })(inner);
};

/**
 * A clean stop saves the state of producers before the last writes, which get no response (kfake c7cc61e2).
 */
export const earlySnapshot: Layer = (inner) => {
  const batchOf = (sent: Sent): string => (partitionsOf(sent)[0]!.records as Uint8Array).join();
  const unanswered = new Map<unknown, string>();
  const interrupted = new Set<unknown>();
  const forgotten = new Set<string>();
  const [forgetful] = storedRetry(() => true);

  const changed = changing({
    apis: ['Produce'],
    request(sent, brokers) {
      const plainIfRepeated = forgetful!.request!(sent, brokers);
      return forgotten.delete(batchOf(sent)) ? plainIfRepeated : sent;
    },
  })(inner);

  const call = async (name: string, args: Tree): Promise<unknown> => {
    if (nameOfCall(name, args) === 'Produce') unanswered.set(args.connection, batchOf(requestIn(args)));
    if (name === 'node.stop' && args.how === 'clean') {
      for (const [connection, batch] of unanswered) {
        interrupted.add(connection);
        forgotten.add(batch);
      }
      await inner.call('time.advance', { ms: 10 });
    }

    if (name === 'wire.receive') unanswered.delete(args.connection);
    if (name === 'wire.receive' && interrupted.delete(args.connection)) return { ok: { closed: true } };
    return await changed.call(name as never, args as never);
  };
  return { ...inner, call: call as Subject['call'] };
};

export const createsNamedTopics: Layer = changing({
  apis: ['Metadata'],
  request: (sent) => ({ ...sent, body: { ...sent.body, allowAutoTopicCreation: true } }),
});

/** Every second connection reaches another coordinator, with groups of its own (KafScale 8f7b489). */
export const splitGroups: Layer = (inner) => {
  let connection = 0;
  const changed = changing({
    apis: ['JoinGroup', 'SyncGroup', 'Heartbeat', 'LeaveGroup'],
    request: (sent) => ({
      ...sent,
      body: { ...sent.body, groupId: `${sent.body.groupId}-${connection % 2}` },
    }),
  })(inner);

  const call: Subject['call'] = (name, args) => {
    if ('connection' in args) connection = Number(args.connection);
    return changed.call(name, args);
  };
  return { ...inner, call };
};

export const replacedAssignments: Layer = changing({
  apis: ['SyncGroup'],
  request: (sent) => ({
    ...sent,
    body: withRows(sent.body, 'assignments', (row) => ({ ...row, assignment: new Uint8Array(10) })),
  }),
});

/** kfake dd278dbd. */
export const refusedLeaderEpochs: Layer = refusing('Produce', 'CORRUPT_MESSAGE', (sent) =>
  partitionsOf(sent)
    .flatMap(({ records }) => (records instanceof Uint8Array ? readBatches(records).batches : []))
    .some(({ magic, partitionLeaderEpoch }) => magic === 2 && partitionLeaderEpoch !== -1),
);
