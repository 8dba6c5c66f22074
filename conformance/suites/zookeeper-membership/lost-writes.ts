/** A partition whose brokers stop and start while the responses to their writes in ZooKeeper are lost. */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import { untestable } from '../../driver/endings.ts';
import { zookeeperService } from '../../driver/subject/boundary-faults.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { controllerOf } from '../../testkit/cluster/controllers.ts';
import { Partition, partitionApis, withoutError } from '../../testkit/cluster/partition-requests.ts';
import { sortedIds, untilInSync } from '../../testkit/cluster/replicas.ts';

const kind = 'lost-write-responses';

export const withLostWrites = {
  nodes: 3,
  needs: ['zookeeper', 'partition', 'restart'],
  apis: partitionApis,
  destructive: true,
  minEvidence: { 'lost responses': 1 },
} as const;

/** Creates a partition on all brokers, whose leader is not the controller. */
export async function partitionBesideController(context: CaseContext) {
  const { client, cluster, topicName } = context;
  if (!cluster.design.offeredFaults.some((fault) => fault.kind === kind))
    untestable('capability', 'the subject cannot lose the responses of ZooKeeper');
  const brokers = new Brokers(context);
  const controller = await controllerOf(client);
  const others = brokers.others(controller);
  const partition = new Partition(brokers, topicName());
  await client.createTopic(partition.topic, { replicas: [...others, controller] });
  await untilInSync(client, partition.topic, cluster.nodes);
  return { partition, controller, leader: others[0]! };
}

interface Step {
  readonly action: 'stop' | 'start';
  readonly node: number;
  /** The brokers that lose the response to their first write of each znode. */
  readonly losing: readonly number[];
}

/** Stops or starts a broker, and expects that the running brokers form the ISR and acknowledge a record. */
export async function expectRecovery(
  { cluster, expect, evidence }: CaseContext,
  requirement: RequirementId,
  partition: Partition,
  { action, node, losing }: Step,
): Promise<void> {
  const { brokers } = partition;
  const faults = losing.map((each) => ({ kind, service: zookeeperService, node: each, choice: 0 }) as const);
  for (const fault of faults) await cluster.beginFault(fault);
  await brokers[action](node);

  const running = sortedIds(brokers.running).join();
  const hasIsr = await brokers.eventually(
    async () => sortedIds((await partition.led())?.isr ?? []).join() === running || undefined,
  );
  const what = `the running brokers form the ISR after the ${action} of a broker`;
  expect(requirement, hasIsr === true, what, { key: action })
    .equals(true)
    .orStop();

  const records = await partition.batchOf(`${action}-${node}`);
  const row = await brokers.eventually(
    async () =>
      await partition.atLeader(async (leader) => withoutError(await partition.produce(leader, records))),
  );
  expect(requirement, row !== undefined, `a record is acknowledged after the ${action} of a broker`)
    .equals(true)
    .orStop();

  for (const fault of faults) if (await cluster.endFault(fault)) evidence('lost responses');
}
