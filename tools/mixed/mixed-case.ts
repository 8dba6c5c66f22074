/**
 * The case of `npm run test:mixed`: several loads on one cluster, each on a topic of its own, and an
 * examination of all directories at the end.
 */
import type { CaseContext, CaseDefinition } from '../../conformance/case.ts';
import { preparation } from '../../conformance/driver/waits.ts';
import { electPreferred, reassign } from '../../conformance/faults/injection/moves.ts';
import { type Load, loadConfig, underLoad } from '../../conformance/soak/load.ts';
import { loadFacts } from '../../conformance/soak/soak-cases.ts';
import { createTopic } from '../../conformance/testkit/cluster/durable-topics.ts';
import { Partition } from '../../conformance/testkit/cluster/partition-requests.ts';
import type { MixedCluster } from './clusters.ts';
import { chooseInQuorum, chooseInZooKeeper } from './controller-choice.ts';
import { type Examination, examineStopped } from './stopped-cluster.ts';

/** The numbers are those of all rounds together. */
export interface MixedPlan {
  readonly rounds: number;
  readonly records: number;
  readonly moves: number;
  readonly kills: number;
  readonly config: Readonly<Record<string, string>>;
  readonly tell: (line: string) => void;
}

/** What the case has done so far. */
export class MixedResult {
  rounds = 0;
  acknowledged = 0;
  moves = 0;
  kills = 0;
  killedControllers = 0;
  createdTopics = 0;
  /** Absent if the case has ended early. */
  examination: Examination | undefined;
}

/** Defines the case for a cluster. It passes the result of each attempt to `began`. */
export const mixedCase = (
  { brokers, controllers }: MixedCluster,
  plan: MixedPlan,
  began: (result: MixedResult) => void,
): CaseDefinition => ({
  ...loadFacts,
  id: 'soak/mixed-cluster',
  nodes: brokers,
  destructive: true,
  config: { ...loadConfig, ...plan.config },
  async run(context) {
    const result = new MixedResult();
    const acknowledged = new Map<string, readonly number[]>();
    began(result);

    while (result.rounds < plan.rounds) {
      const wanted = controllers[result.rounds++ % controllers.length]!;
      const options = { name: `round-${result.rounds}`, replicationFactor: brokers, hasOnlyRecords: true };
      const history = await underLoad(context, options, async (load) => {
        acknowledged.set(load.topic, load.history.acknowledged);
        await runRound(context, load, { plan, result, wanted });
      });
      result.acknowledged += history.total;
      plan.tell(`round ${result.rounds}: ${result.moves} moves and ${result.kills} kills so far`);
      if (history.mayHaveLoss) return;
    }

    plan.tell('Stopping all nodes and checking their directories …');
    context.renewTimeLimit();
    result.examination = await examineStopped(context.cluster, acknowledged);
  },
});

interface Round {
  readonly plan: MixedPlan;
  readonly result: MixedResult;
  /** The nodes of which one is the active controller before each kill. */
  readonly wanted: readonly number[];
}

/** Injects this round's share of the moves and kills. Before a kill a broker may be paused or cut off. */
async function runRound(context: CaseContext, load: Load, { plan, result, wanted }: Round): Promise<void> {
  const { cluster, random, topicName } = context;
  const due = (total: number): number => Math.floor((result.rounds * total) / plan.rounds);
  const choose = async (): Promise<void> => {
    await (cluster.zookeeper === undefined ? chooseInQuorum : chooseInZooKeeper)(load, cluster, wanted);
    await load.recover();
  };

  await choose();
  await load.untilWritten(plan.records / plan.rounds);
  for (; result.moves < due(plan.moves); result.moves++) await moveLeader(context, load);

  for (; result.kills < due(plan.kills); result.kills++) {
    const before = [undefined, 'pause', 'isolate'] as const;
    const how = before[random(before.length)];
    if (how) await load.outage(how, await load.someLeader());
    await choose();

    const controller = result.kills % 2 === 1 ? await load.activeController() : undefined;
    const name = topicName(`empty-${result.createdTopics++}`);
    await createTopic(load.brokers, { name, partitions: 1, replicationFactor: 1 });
    await load.outage('kill', controller ?? (await load.someLeader()));
    if (controller !== undefined) result.killedControllers++;
  }
}

/** Makes a drawn follower the leader of a drawn partition. */
async function moveLeader({ cluster, random }: CaseContext, load: Load): Promise<void> {
  const { brokers } = load;
  const partition = new Partition(brokers, load.topic, random(cluster.nodes.length));
  const { leader, replicas } = await partition.untilLed();
  const followers = replicas.filter((node) => node !== leader);
  const next = followers[random(followers.length)]!;

  // Both requests are repeated, because the controller may change meanwhile.
  await brokers.waitFor(preparation(`broker ${next} as the leader`), async () => {
    await reassign(brokers, new Map([[{ partition }, [next, ...replicas.filter((node) => node !== next)]]]));
    await electPreferred(brokers, [{ partition }]);
    return (await partition.led())?.leader === next || undefined;
  });
  await load.recover();
}
