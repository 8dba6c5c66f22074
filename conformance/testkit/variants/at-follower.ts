/**
 * Lets a case about reading run at a follower, which has stored its records and built its indexes in another
 * way than the leader.
 *
 * Errors  the case is untestable if followers serve no consumers, which is optional (FET-033).
 */
import { NONE, NOT_LEADER_OR_FOLLOWER } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext, CaseDefinition } from '../../case.ts';
import type { Client, Connection } from '../../driver/client/client.ts';
import { preparation } from '../../driver/waits.ts';
import { withoutFollowerReads } from '../cluster/replica-reads.ts';
import { untilInSync } from '../cluster/replicas.ts';
import { offsetAt } from '../records/list-offsets.ts';
import { changedClient } from './changed-client.ts';

/** The first version with which a consumer may read from a follower. */
const firstVersion = 11;
/** A Fetch that only asks for the high watermark and the last stable offset. */
const offsetsOnly = { isolationLevel: 1, maxWaitMs: 0, partitionMaxBytes: 1 };

interface Followed {
  readonly topic: string;
  readonly partition: number;
  /** The leader's offsets when the follower was last seen to know them. */
  known?: { readonly highWatermark: bigint; readonly lastStableOffset: bigint };
}

/** Derives the case whose `client.fetch` and `client.call('Fetch', …)` go to a follower. */
export function atFollower(original: CaseDefinition): CaseDefinition {
  const { id, why, apis, axes, fallback: _, run, ...facts } = original;
  return {
    ...facts,
    id: `${id}-at-follower`,
    why: `${why} A follower that serves consumers must do so as the leader does.`,
    nodes: 3,
    apis: { ...apis, Fetch: firstVersion },
    ...(axes && { axes: { ...axes, ...(axes.version && { version: ['usual'] }) } }),
    run: async (context) => await run({ ...context, client: await followerClient(context) }),
  };
}

/** Returns a client whose topics are on all brokers, and which fetches from the last one. */
async function followerClient({ client, cluster }: CaseContext): Promise<Client> {
  const connection = await client.connect(cluster.nodes.at(-1));
  const partitions: Followed[] = [];
  const caughtUp = async (): Promise<Connection> => {
    for (const each of partitions)
      if (!(await isUnchanged(client, each))) await untilCaughtUp(client, connection, each);
    return connection;
  };

  return changedClient(client, {
    async createTopic(name, options = {}) {
      const created = await client.createTopic(name, { ...options, replicas: cluster.nodes });
      await untilInSync(client, name, cluster.nodes);
      for (let partition = 0; partition < (options.partitions ?? 1); partition++)
        partitions.push({ topic: name, partition });
      return created;
    },

    fetch: async (topic, partition, offset, options) =>
      await client.fetch(topic, partition, offset, { ...options, connection: await caughtUp() }),

    call: (async (...request: Parameters<Client['call']>) =>
      await (request[0] === 'Fetch' ? await caughtUp() : client).call(...request)) as Client['call'],
  });
}

/** Whether the leader still has the offsets that the follower knows. */
async function isUnchanged(client: Client, { topic, partition, known }: Followed): Promise<boolean> {
  if (known === undefined) return false;
  const found = await client.fetch(topic, partition, known.highWatermark, offsetsOnly);
  return found.highWatermark === known.highWatermark && found.lastStableOffset === known.lastStableOffset;
}

/** Waits until the follower knows the high watermark and the last stable offset of the leader. */
async function untilCaughtUp(client: Client, connection: Connection, followed: Followed): Promise<void> {
  const { topic, partition } = followed;
  const offset = await offsetAt(client, topic, partition, 'latest');
  const { lastStableOffset } = await client.fetch(topic, partition, offset, offsetsOnly);

  const known = await client.waitFor(
    preparation(`the high watermark ${offset} of ${topic}-${partition} at a follower`),
    async () => await client.fetch(topic, partition, offset, { ...offsetsOnly, connection }),
    (found) =>
      found.errorCode === NOT_LEADER_OR_FOLLOWER ||
      (found.errorCode === NONE &&
        found.highWatermark >= offset &&
        found.lastStableOffset >= lastStableOffset),
  );
  if (known.errorCode === NOT_LEADER_OR_FOLLOWER) withoutFollowerReads();
  followed.known = { highWatermark: offset, lastStableOffset };
}
