/**
 * One of three replicas stops fetching. It leaves the ISR, so that writes with acks=all succeed without it.
 * When it fetches again, it catches up and rejoins the ISR.
 */
import { defineCase } from '../../case.ts';
import { controllerOf } from '../../testkit/cluster/controllers.ts';
import { holdBack } from '../../testkit/cluster/held-followers.ts';
import { partitionState, untilInSync } from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

const sorted = (ids: readonly number[]): number[] => ids.toSorted((one, other) => one - other);

export default defineCase({
  id: 'isr/slow-follower',
  why: 'One slow broker must not stop all writes, and must count again as soon as it has caught up.',
  checks: ['ISR-001', 'ISR-003'],
  nodes: 3,
  needs: ['kill'],
  optionalConfig: { 'replica.lag.time.max.ms': '2000' },
  destructive: true,
  minEvidence: { acknowledged: 3 },

  async run(context) {
    const { client, cluster, expect, evidence, topicName } = context;
    // The slow follower is not the controller, which must be able to change the ISR.
    const controller = await controllerOf(client);
    const slow = cluster.nodes.findLast((node) => node !== controller)!;
    const others = cluster.nodes.filter((node) => node !== slow).slice(0, 2);
    const replicas = [...others, slow];

    const topic = topicName();
    await client.createTopic(topic, { replicas, configs: { 'min.insync.replicas': '2' } });
    const producer = await IdempotentProducer.open(client, topic);
    const write = async (prefix: string): Promise<void> => {
      await producer.write(1, prefix);
      evidence('acknowledged');
    };
    const eventualIsr = async (wanted: readonly number[]): Promise<readonly number[]> => {
      const state = await client.eventually(
        () => partitionState(client, topic),
        ({ isr }) => isr.join() === sorted(wanted).join(),
      );
      return state.isr;
    };
    await write('a');
    await untilInSync(client, topic, replicas);

    // The follower misses a record, and so begins to lag.
    const hold = await holdBack(context, topic, [slow]);
    await client.store(topic, 0, batch(records(1, await wallClock(client))), { acks: 1 });
    const shrunk = await eventualIsr(others);
    await hold.requireSameLeader();
    await hold.requireSessions();
    expect('ISR-001.1', shrunk, 'ISR after the follower was held back', 'cluster-state')
      .equals(sorted(others))
      .orStop();
    await write('b');

    await hold.release();
    const grown = await eventualIsr(replicas);
    expect('ISR-003', grown, 'ISR after the follower caught up', 'cluster-state').equals(sorted(replicas));
    await write('c');
  },
});
