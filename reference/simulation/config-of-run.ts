/**
 * The broker configuration of one simulation.
 *
 * Shape   some settings are drawn, since each makes other states likely: followers that catch up in many
 *         small steps, logs whose last bytes are mostly flushed, and segments that are closed often.
 * Units   those of Kafka's settings.
 */
import type { Random } from '../core/ports/random.ts';
import { SIM_LOG_DIRECTORY } from '../hosts/sim/start-simulated.ts';
import type { Mode } from './layout.ts';

/** Sessions end soon and followers are soon behind, so that much happens in little time. */
const FIXED = {
  'min.insync.replicas': '2',
  'offsets.topic.num.partitions': '2',
  'transaction.state.log.num.partitions': '2',
  'group.initial.rebalance.delay.ms': '0',
  'broker.session.timeout.ms': '1500',
  'broker.heartbeat.interval.ms': '300',
  'replica.fetch.wait.max.ms': '200',
  'replica.fetch.backoff.ms': '100',
  'replica.socket.timeout.ms': '1000',
  'log.retention.check.interval.ms': '5000',
  'log.segment.delete.delay.ms': '1000',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500',
  'initial.broker.registration.timeout.ms': '3600000',
};

const IN_KRAFT_MODE = {
  'group.consumer.min.session.timeout.ms': '3000',
  'group.consumer.session.timeout.ms': '3000',
  'group.consumer.min.heartbeat.interval.ms': '250',
  'group.consumer.heartbeat.interval.ms': '250',
  // Each start replays the metadata log from its last snapshot, so without one a long run gets ever slower.
  'metadata.log.max.record.bytes.between.snapshots': '100000',
};

/** Requests are given up soon, since a link can be cut for seconds. */
const IN_ZK_MODE = {
  'zookeeper.session.timeout.ms': '1500',
  'zookeeper.connection.timeout.ms': '10000',
  'request.timeout.ms': '1500',
  'controller.socket.timeout.ms': '1500',
  'controlled.shutdown.retry.backoff.ms': '300',
};

/**
 * A broker loses its power, and a controller of ZooKeeper mode would not learn that it has lost records
 * (KIP-966).
 */
const IN_MIGRATION = { ...IN_ZK_MODE, 'log.flush.interval.messages': '1' };
const OF_MODE = { kraft: IN_KRAFT_MODE, zk: IN_ZK_MODE, migration: IN_MIGRATION };

/** A run with the fault `directory` has these beside the directory of the metadata log. */
export const FAILING_DIRECTORIES: readonly string[] = ['data-2', 'data-3'];
export const LOG_DIRECTORIES: readonly string[] = [SIM_LOG_DIRECTORY, ...FAILING_DIRECTORIES];

const FETCH_TIMEOUT_MS = 2_000;

const DRAWN = {
  'replica.lag.time.max.ms': ['400', '1000'],
  'replica.fetch.max.bytes': ['400', '2000', '1048576'],
  'log.flush.interval.messages': ['1', '10', '9223372036854775807'],
  'log.roll.ms': ['2000', '20000'],
};

/** `scale` shortens the timeouts of a quorum. */
export function configOfRun(random: Random, mode: Mode, scale: number): Readonly<Record<string, string>> {
  if (mode === 'quorum')
    return {
      'controller.quorum.fetch.timeout.ms': String(FETCH_TIMEOUT_MS * scale),
      'controller.quorum.election.timeout.ms': String((FETCH_TIMEOUT_MS * scale) / 2),
    };
  const drawn = Object.entries(DRAWN).map(([name, values]) => [
    name,
    values[random.draw(name, values.length)]!,
  ]);
  return { ...FIXED, ...Object.fromEntries(drawn), ...OF_MODE[mode] };
}
