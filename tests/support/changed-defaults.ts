/**
 * Settings of a broker whose operator did not keep Kafka's defaults, and the search for the setting that
 * makes a case fail.
 *
 * Shape   `withDefaults` wraps an adapter: every cluster gets the settings, except where a case configures
 *         the same thing itself. `attachedWith` gives them to one broker that the run then only talks to.
 *         `settingsBehind` splits the settings only for cases that fail.
 */
import { tcpAdapter } from '../../adapters/tcp/tcp-adapter.ts';
import type {
  Answer,
  NodeAddress,
  OperationName,
  Operations,
} from '../../conformance/driver/subject/operations.ts';
import { type Adapter, type Subject, SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { settingWithoutUnit } from '../../conformance/driver/topics/defaults.ts';

export type Settings = Readonly<Record<string, string>>;

/**
 * All are valid on one broker of each release that is tested; on such a broker a correct answer differs, not
 * the rules.
 */
export const changedDefaults: Readonly<Record<string, Settings>> = {
  storage: {
    'log.retention.ms': '3600000',
    'log.retention.bytes': '4194304',
    'log.segment.bytes': '1048576',
    'log.roll.ms': '60000',
    'log.roll.jitter.ms': '30000',
    'log.index.interval.bytes': '1024',
    'log.index.size.max.bytes': '65536',
    'log.preallocate': 'true',
    'log.flush.interval.messages': '1',
    'log.segment.delete.delay.ms': '1000',
  },
  records: {
    'log.message.timestamp.type': 'LogAppendTime',
    'log.message.timestamp.before.max.ms': '3600000',
    'log.message.timestamp.after.max.ms': '600000',
    'compression.type': 'gzip',
    'message.max.bytes': '200000',
    'min.insync.replicas': '2',
    'log.cleanup.policy': 'compact',
    'log.cleaner.delete.retention.ms': '1000',
    'log.cleaner.min.cleanable.ratio': '0.1',
    'log.cleaner.min.compaction.lag.ms': '60000',
  },
  requests: {
    'auto.create.topics.enable': 'false',
    'num.partitions': '3',
    'connections.max.idle.ms': '30000',
    'queued.max.requests': '4',
    'socket.request.max.bytes': '10485760',
    'fetch.max.bytes': '1048576',
    'max.incremental.fetch.session.cache.slots': '2',
    'producer.id.expiration.ms': '3600000',
    'transactional.id.expiration.ms': '7200000',
    'transaction.max.timeout.ms': '60000',
    'unclean.leader.election.enable': 'true',
  },
};

/** The settings with those of a case, which win. */
export function overlaid(settings: Settings, own: Settings): Record<string, string> {
  const taken = new Set(Object.keys(own).map(settingWithoutUnit));
  const kept = Object.entries(settings).filter(([name]) => !taken.has(settingWithoutUnit(name)));
  return { ...Object.fromEntries(kept), ...own };
}

/** The same adapter, whose clusters have these settings. */
export function withDefaults(adapter: Adapter, settings: Settings): Adapter {
  const wrapped = (subject: Subject): Subject => {
    const { openAnother } = subject;
    const call = async <Name extends OperationName>(
      operation: Name,
      args: Operations[Name]['args'],
    ): Promise<Answer<Name>> => {
      if (operation !== 'cluster.start') return await subject.call(operation, args);
      const { config } = args as Operations['cluster.start']['args'];
      return await subject.call(operation, { config: overlaid(settings, config) } as typeof args);
    };
    return {
      ...subject,
      call,
      ...(openAnother && { openAnother: async () => wrapped(await openAnother()) }),
    };
  };
  return { ...adapter, open: async (address, options) => wrapped(await adapter.open(address, options)) };
}

/** Starts one broker with these settings, then connects to it as to a broker that was running before. */
export function attachedWith(adapter: Adapter, settings: Settings): Adapter {
  return {
    ...adapter,
    open: async (address, options) => {
      const started = await adapter.open(address, options);
      try {
        const answer = await started.call('cluster.start', { config: { ...settings } });
        if (!('ok' in answer)) throw new SubjectUnavailable(JSON.stringify(answer));
        const [{ host, port }] = answer.ok.nodes as [NodeAddress];
        const attached = await tcpAdapter.open(`tcp:${host}:${port}`, options);
        const stop = async (): Promise<void> => {
          await attached.stop();
          await started.stop();
        };
        return { ...attached, stop };
      } catch (error) {
        await started.stop();
        throw error;
      }
    },
  };
}

/** Runs cases with these settings and returns those that fail. */
export type FailingOf = (settings: Settings, cases: readonly string[]) => Promise<readonly string[]>;

/**
 * For each failing case the settings that make it fail; none where it fails without them too, several where
 * only all of them do.
 */
export async function settingsBehind(
  settings: Settings,
  failing: readonly string[],
  failingOf: FailingOf,
): Promise<Map<string, readonly string[]>> {
  const found = new Map((await failingOf({}, failing)).map((name): [string, string[]] => [name, []]));
  const search = async (entries: readonly [string, string][], cases: readonly string[]): Promise<void> => {
    const names = entries.map(([name]) => name);
    if (entries.length > 1) {
      const middle = Math.ceil(entries.length / 2);
      for (const half of [entries.slice(0, middle), entries.slice(middle)]) {
        const open = cases.filter((name) => !found.has(name));
        if (open.length === 0) break;
        const still = await failingOf(Object.fromEntries(half), open);
        if (still.length > 0) await search(half, still);
      }
    }
    for (const name of cases) if (!found.has(name)) found.set(name, names);
  };
  await search(
    Object.entries(settings),
    failing.filter((name) => !found.has(name)),
  );
  return found;
}
