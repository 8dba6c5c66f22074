import { isDeepStrictEqual } from 'node:util';
import { defineCase } from '../../case.ts';
import { fetchBody } from '../../driver/client/data-requests.ts';
import { asList } from '../../driver/client/destinations.ts';
import { Brokers, onlyPartition } from '../../testkit/cluster/brokers.ts';
import { createDurableTopic, readTopicView } from '../../testkit/cluster/durable-topics.ts';
import { Partition, partitionApis, producedPartition } from '../../testkit/cluster/partition-requests.ts';
import { Traffic } from '../../testkit/records/traffic.ts';
import type { Tree } from '../../wire/tree.ts';

const firstFetchWithEndpoints = 16;

interface Hint {
  readonly leader: unknown;
  readonly leaderEpoch: unknown;
  readonly address: string | undefined;
}

function hintIn(answer: Tree | undefined, row: Tree | undefined): Hint | undefined {
  const { leaderId = -1, leaderEpoch } = (row?.currentLeader ?? {}) as Tree;
  if (row?.errorCode === 0 || leaderId === -1) return undefined;
  const endpoint = asList(answer?.nodeEndpoints).find(({ nodeId }) => nodeId === leaderId);
  return { leader: leaderId, leaderEpoch, address: endpoint && `${endpoint.host}:${endpoint.port}` };
}

/** The hints of this broker for a client that still has this leader epoch, by API. */
async function hintsAt(
  partition: Partition,
  node: number,
  currentLeaderEpoch: number,
): Promise<[string, Hint][]> {
  const { brokers, topic } = partition;
  const produced = await brokers.ask(
    node,
    ...partition.produceRequest(await partition.batchOf('misdirected')),
  );
  const hints = {
    Produce: hintIn(produced, producedPartition(produced)),
    Fetch: undefined as Hint | undefined,
  };
  if (brokers.client.version('Fetch') >= firstFetchWithEndpoints) {
    const id = (await readTopicView(brokers, topic, node))?.topicId as string | undefined;
    const asked = { topic, id: id ?? '', partition: 0, offset: 0n, maxWaitMs: 0, currentLeaderEpoch };
    const body = fetchBody(firstFetchWithEndpoints, asked);
    const fetched = id ? await brokers.ask(node, 'Fetch', firstFetchWithEndpoints, body) : undefined;
    hints.Fetch = hintIn(fetched, onlyPartition(fetched?.responses));
  }
  return Object.entries(hints).filter((entry): entry is [string, Hint] => entry[1] !== undefined);
}

/** What a hint of this broker has to be, by its own Metadata. */
async function leaderAt({ brokers, topic }: Partition, node: number): Promise<Hint | undefined> {
  const view = await readTopicView(brokers, topic, node);
  const [found] = view?.partitions ?? [];
  const address = view?.brokers.find(({ id }) => id === found?.leader)?.address;
  return found && address ? { leader: found.leader, leaderEpoch: found.leaderEpoch, address } : undefined;
}

export default defineCase({
  id: 'guarantees/leader-hints',
  why: 'A client that follows a hint to the former leader, or to a wrong address, waits for its timeout.',
  checks: ['GUA-026'],
  since: '3.7',
  nodes: 3,
  needs: ['kill'],
  apis: { ...partitionApis, Metadata: 10, Produce: 10 },
  destructive: true,
  sharesFaults: true,
  minEvidence: { hints: 1 },

  async run(context) {
    // A hint is the current_leader in a Produce or Fetch response with an error (KIP-951). After the leader
    // is killed, the hints of each broker must agree with its Metadata.
    const { expect, evidence, topicName, untestable } = context;
    const brokers = new Brokers(context);
    const partition = new Partition(brokers, topicName());
    const [before] = (await createDurableTopic(brokers, partition.topic)).partitions;
    const traffic = await Traffic.begin(partition);
    if ((await hintsAt(partition, brokers.others(traffic.leader)[0]!, before!.leaderEpoch)).length === 0)
      untestable('a broker that does not lead the partition gives no hint');

    await traffic.killLeader();
    await traffic.write();
    await context.eachRequiredExample(brokers.others(traffic.leader), async (node) => {
      const look = async () => {
        await traffic.write();
        const wanted = await leaderAt(partition, node);
        if (wanted?.leader !== traffic.leader) return undefined;
        const hints = await hintsAt(partition, node, before!.leaderEpoch);
        // An endpoint may be missing.
        return hints.map(([api, hint]) => ({
          api,
          wanted,
          hint: { ...hint, address: hint.address ?? wanted.address },
        }));
      };
      const found = await brokers.eventually(look, (all) =>
        all.every(({ hint, wanted }) => isDeepStrictEqual(hint, wanted)),
      );
      for (const { api, hint, wanted } of found ?? []) {
        expect('GUA-026', hint, `hint in ${api} at broker ${node}`, 'cluster-state').equals(wanted);
        evidence('hints');
      }
    });
  },
});
