/**
 * The steps of the model `administration` that create, grow and delete topics, and write and delete their
 * records and committed offsets. A step names its topic by its index in `slots`: a *slot* is a name, with the
 * topic that has it now. `manner` says whether a request is valid, only validated, or has a flaw. After an
 * unknown result, `abandon` gives the slot a new name.
 */
import type { Tree } from '../../../wire/tree.ts';
import { between, oneOf } from '../../scenarios/fields.ts';
import { type StepKinds, stepKind } from '../../scenarios/model.ts';
import { serves } from '../../scenarios/served-steps.ts';
import { type AdminState, isValid, type Manner, outcomeOf, timeoutMs } from './admin-state.ts';
import { asFlaw } from './entries.ts';
import { checkInvariants, offsetText, partitionsText, settingText } from './invariants.ts';
import { operation } from './operation.ts';
import { nextRecord, tryWrite } from './records.ts';
import type { Values } from './resource.ts';
import { showSent } from './sent-step.ts';
import { flaws, topicChanges, valuesOf } from './setting-steps.ts';

export const topicField = between(0, 1);
const mostPartitions = 3;

const creationFlaws = {
  'too-many-replicas': { replicationFactor: 30_000 },
  'no-partitions': { numPartitions: 0 },
  'invalid-setting': {},
} as const;
const flawNames = Object.keys(creationFlaws) as (keyof typeof creationFlaws)[];

interface Creation {
  readonly partitions?: number;
  readonly manner?: Manner;
  readonly flaw?: keyof typeof creationFlaws;
}

/** Sends CreateTopics for a slot, perhaps with a flaw, and updates the model by the outcome. */
export async function create(
  admin: AdminState,
  at: number,
  settings: Values,
  how: Creation = {},
): Promise<void> {
  const { partitions = 1, manner = 'once', flaw = 'no-partitions' } = how;
  const slot = admin.slots[at]!;
  const all = new Map([
    ...Object.entries(admin.neededSettings),
    ...[...settings].filter(([, value]) => value !== null),
  ]);
  const isFlawed = manner === 'refused';
  const configs = [...new Map([...all, ...(isFlawed && flaw === 'invalid-setting' ? [flaws.topic] : [])])];
  const topic = {
    name: slot.name,
    numPartitions: partitions,
    replicationFactor: admin.replicationFactor,
    configs: configs.map(([name, value]) => ({ name, value })),
    ...(isFlawed && creationFlaws[flaw]),
  };
  const body = { topics: [topic], timeoutMs, validateOnly: manner === 'validated' };
  const outcome = await admin.send('CreateTopics', body, { manner });
  if (outcome === 'unknown' || (outcome === 'accepted' && slot.topic)) return admin.abandon(at);
  if (outcome === 'accepted') return void admin.noteCreation(slot, partitions, all);
  admin.refused.add(`${partitionsText(slot)}=${partitions}`);
  for (const [name, value] of settings) admin.refused.add(`${settingText(name)}=${value}`);
}

/** What a deletion finds in its topic: no transaction, an open one, or an aborted one. */
const leftovers = oneOf('nothing', 'open', 'abort');

/** Deletes the topic of a slot, perhaps with an open or aborted transaction in it, and updates the model. */
async function remove(admin: AdminState, at: number, leaves: 'nothing' | 'open' | 'abort'): Promise<void> {
  const { clients } = admin;
  const slot = admin.slots[at]!;
  const isHealthy = admin.brokers.isWhole && admin.hasRecovered;
  if (slot.topic?.isUsed && isHealthy && leaves !== 'nothing') {
    slot.topic.mayHaveOpenTransaction = true;
    showSent(admin.context, 'transaction', { topic: slot.name, end: leaves });
    await clients.transact(slot.topic.logs[0]!.partition, `${slot.topic.prefix}${leaves}`, leaves);
  }
  // The commit may be a part of the preparation, which a report does not show.
  const offset = clients.offsets.get(slot.name) ?? -1n;
  if (offset >= 0n) showSent(admin.context, 'an earlier OffsetCommit', { topic: slot.name, offset });
  const outcome = await admin.send('DeleteTopics', { topicNames: [slot.name], timeoutMs }, { upTo: 5 });
  if (outcome === 'unknown') return admin.abandon(at);
  if (outcome === 'refused' || slot.topic === undefined) return;
  slot.topic = undefined;
  slot.deletions++;
  for (const entry of slot.everSet) slot.ofDeleted.add(entry);
  // Apache Kafka keeps the offsets if their coordinator is away or loading.
  if (isHealthy && clients.offsets.has(slot.name)) clients.offsets.set(slot.name, -1n);
  else clients.offsets.delete(slot.name);
}

const creation = {
  topic: topicField,
  partitions: between(1, 2),
  settings: topicChanges,
  flaw: oneOf(...flawNames),
};

/** Converts drawn changes into the settings of a new topic. */
const newSettings = (admin: AdminState, drawn: Parameters<typeof valuesOf>[1]): Values =>
  valuesOf(admin.settingsOfNewTopic(), drawn);

export const topicSteps: StepKinds<AdminState> = {
  create: operation('CreateTopics', 3, creation, async (admin, step) => {
    await create(admin, step.topic, newSettings(admin, step.settings), step);
  }),
  delete: operation('DeleteTopics', 2, { topic: topicField, leaves: leftovers }, async (admin, step) => {
    if (isValid(step.manner)) await remove(admin, step.topic, step.leaves);
  }),
  // Deletes a topic, and creates it again. Most often a refused or validated CreateTopics comes first, and
  // must leave nothing behind.
  recreate: stepKind(
    4,
    { ...creation, leaves: leftovers, first: oneOf<Manner>('refused', 'refused', 'validated', 'once') },
    async (admin: AdminState, step) => {
      if (admin.slots[step.topic]!.topic && serves(admin.context, 'DeleteTopics'))
        await remove(admin, step.topic, step.leaves);
      // A broker finds each flaw at another stage of the creation.
      for (const flaw of new Set([step.flaw, ...(step.first === 'refused' ? flawNames : [])]))
        await create(admin, step.topic, newSettings(admin, step.settings), {
          ...step,
          flaw,
          manner: step.first,
        });
      if (!admin.slots[step.topic]!.topic)
        await create(admin, step.topic, new Map(), { partitions: step.partitions });
      // The next deletion would remove what the first request has left.
      if (step.first !== 'once') await checkInvariants(admin);
    },
  ),
  grow: operation('CreatePartitions', 2, { topic: topicField }, async (admin, { topic: at, manner }) => {
    const slot = admin.slots[at]!;
    if (slot.topic === undefined) return;
    const count = Math.min(slot.topic.logs.length + 1, mostPartitions);
    const assignments = manner === 'refused' ? [{ brokerIds: [] }] : null;
    const body = {
      topics: [{ name: slot.name, count, assignments }],
      timeoutMs,
      validateOnly: manner === 'validated',
    };
    const outcome = await admin.send('CreatePartitions', body, { manner });
    if (outcome === 'accepted') admin.notePartitions(slot.topic, count);
    else if (outcome === 'refused') admin.refused.add(`${partitionsText(slot)}=${count}`);
    else admin.abandon(at);
  }),
  write: stepKind(
    6,
    { topic: topicField, acks: oneOf(-1, -1, 1) },
    async (admin: AdminState, { topic: at, acks }) => {
      const { topic, name } = admin.slots[at]!;
      const logs = topic?.logs.filter(({ acknowledged }) => acknowledged.length > 0) ?? [];
      if (logs.length === 0) return admin.context.showAs();
      showSent(admin.context, 'Produce', { topic: name, acks });
      for (const log of logs) await tryWrite(log, await nextRecord(topic!, log), { acks });
    },
  ),
  'delete-records': operation(
    'DeleteRecords',
    2,
    { topic: topicField },
    async (admin, { topic: at, manner }) => {
      const { name, label, topic } = admin.slots[at]!;
      const log = topic?.logs[0];
      const leader = (await log?.partition.led())?.leader;
      const last = log?.acknowledged.findLast(({ offset }) => offset > log.start)?.offset;
      if (log === undefined || leader === undefined || last === undefined) return;
      const partitions = [{ partitionIndex: 0, offset: isValid(manner) ? last : last + 1_000_000n }];
      const body = { topics: [{ name, partitions }], timeoutMs: 1_000 };
      const outcome = await admin.send('DeleteRecords', body, { manner: asFlaw(manner), node: leader });
      if (outcome === 'refused') admin.refused.add(`the records of ${label}=deleted`);
      else if (isValid(manner)) log.start = last;
      else admin.abandon(at);
    },
  ),
  commit: stepKind(2, { topic: topicField }, async (admin: AdminState, { topic: at }) => {
    const { topic } = admin.slots[at]!;
    admin.context.showAs();
    if (topic?.isUsed && admin.brokers.isWhole) await admin.clients.commit(topic.logs[0]!.partition);
  }),
  'delete-offset': operation(
    'OffsetDelete',
    1,
    { topic: topicField },
    async (admin, { topic: at, manner }) => {
      const slot = admin.slots[at]!;
      const topics = [{ name: slot.name, partitions: [{ partitionIndex: isValid(manner) ? 0 : 99 }] }];
      const isDeleted = await deleteOffsets(admin, 'OffsetDelete', (groupId) => ({ groupId, topics }));
      if (isDeleted && isValid(manner) && slot.topic?.isUsed) admin.clients.offsets.set(slot.name, -1n);
      else admin.refused.add(`${offsetText(slot)}=-1`);
    },
  ),
  'delete-group': operation('DeleteGroups', 1, {}, async (admin, { manner }) => {
    const { offsets } = admin.clients;
    const names = (groupId: string) => ({ groupsNames: [isValid(manner) ? groupId : `${groupId}-unknown`] });
    if ((await deleteOffsets(admin, 'DeleteGroups', names)) && isValid(manner))
      for (const name of offsets.keys()) offsets.set(name, -1n);
  }),
};

/** Returns whether the request was accepted. */
async function deleteOffsets(
  { clients, brokers, context }: AdminState,
  api: 'OffsetDelete' | 'DeleteGroups',
  bodyOf: (groupId: string) => object,
): Promise<boolean> {
  const { group } = clients;
  const node = brokers.isWhole ? await group?.find() : undefined;
  if (node === undefined) return false;
  showSent(context, api, bodyOf(group!.key));
  const response = await brokers.call(node, api, bodyOf(group!.key));
  const outcome = outcomeOf(response as Tree | undefined);
  if (outcome === 'unknown') clients.replaceGroup();
  return outcome === 'accepted';
}
