/**
 * Finds out two facts about a broker that the plan of a run needs. One is the release of Apache Kafka from
 * which it derives, whose known bugs are excused. The other is how long a broker that already runs takes for
 * retention and compaction, which follows from its settings.
 *
 * Errors  `CommandError` 64 for a flag that has no effect on the subject.
 */

import { type Command, InvalidArgumentError } from 'commander';
import { deadlinesOf } from '../../conformance/driver/deadlines.ts';
import { releaseAdvertising, statedRelease } from '../../conformance/driver/subject/apache-release.ts';
import { perform } from '../../conformance/driver/subject/perform.ts';
import { openSession, type Session } from '../../conformance/driver/subject/session.ts';
import type { AdapterOptions, Subject } from '../../conformance/driver/subject/subject.ts';
import { maxWaitText } from '../../conformance/runner/background-work.ts';
import { describedWaits } from '../../conformance/runner/described-waits.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { duration } from '../duration.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { derivationError, knownAsOf } from './releases.ts';

export interface BrokerFlags {
  /** The release of Apache Kafka whose known bugs do not count, or `none`. */
  readonly derivedFrom?: string | undefined;
  /** The longest wait, in milliseconds, that is taken from the settings of a running broker. */
  readonly maxWait?: number | undefined;
}

interface CompletedBroker {
  readonly subject: Subject;
  /** The release of Apache Kafka that it is, if that is known before a node is started. */
  readonly release: string | undefined;
}

/**
 * The default of `--max-wait`. It covers the cleaner of Apache Kafka, but not its retention, which runs every
 * five minutes.
 */
const defaultMaxWaitMs = 30_000;

export const addBrokerFlags = (command: Command): Command =>
  command
    .option(
      '--derived-from <release>',
      'release of Apache Kafka whose known bugs do not count, or none (default: the release that ktck recognises)',
      checkedDerivation,
    )
    .option(
      '--max-wait <time>',
      `for a running broker: test compaction and retention if its settings make them run this often (default: ${defaultMaxWaitMs / 1000}s)`,
      duration,
    );

function checkedDerivation(value: string): string {
  const error = derivationError(value);
  if (error !== undefined) throw new InvalidArgumentError(error);
  return value;
}

/** Refuses the flags for a library, a client or a directory. */
export function refuseBrokerFlags({ derivedFrom, maxWait }: BrokerFlags): void {
  if (derivedFrom !== undefined)
    throw new CommandError(exitCodes.usage, '--derived-from is only for a broker: leave it out.');
  if (maxWait !== undefined)
    throw new CommandError(
      exitCodes.usage,
      '--max-wait is only for a broker that already runs at tcp:HOST:PORT: leave it out. For other brokers, state waits in the subject file.',
    );
}

/**
 * Applies the flags, and asks a running broker about itself. It asks for settings only with `needsWaits`,
 * because that request may end an unfinished broker.
 */
export async function completedBroker(
  opened: Subject,
  { derivedFrom, maxWait }: BrokerFlags,
  options: AdapterOptions & { readonly needsWaits: boolean },
): Promise<CompletedBroker> {
  const subject = derivedFrom === undefined ? opened : withKnownAs(opened, knownAsOf(derivedFrom));
  const stated = statedRelease(subject);
  if (!subject.address.startsWith('tcp:') || subject.capabilities.has('restart')) {
    refuseBrokerFlags({ maxWait });
    return { subject, release: stated };
  }

  const { timeoutScale = 1, release = newestRelease, needsWaits, progress } = options;
  const { nodes } = await perform(subject, 'cluster.start', { config: {} });
  const session = await openSession(subject, nodes, deadlinesOf(subject.clock, timeoutScale, 0), release);
  return {
    subject: needsWaits ? await withDescribedWaits(session, maxWait ?? defaultMaxWaitMs, progress) : subject,
    // Even with `--derived-from none`, the broker is tested by the rules of the release whose API versions it
    // advertises.
    release: stated ?? releaseAdvertising(session.advertised),
  };
}

/** Marks the subject, and each further cluster of it, with `knownAs`. */
function withKnownAs(subject: Subject, knownAs: string): Subject {
  const { openAnother } = subject;
  return {
    ...subject,
    knownAs,
    ...(openAnother && { openAnother: async () => withKnownAs(await openAnother(), knownAs) }),
  };
}

/** Adds the waits that follow from the brokers' settings. The waits in a subject file take precedence. */
async function withDescribedWaits(
  session: Session,
  maxWaitMs: number,
  note: (line: string) => void,
): Promise<Subject> {
  const { subject } = session;
  if (subject.waits?.compactionMs !== undefined && subject.waits.retentionMs !== undefined) return subject;

  const described = await describedWaits(session);
  if (described === undefined) {
    note(
      'A broker gave no readable response to DescribeConfigs for its own settings. To avoid this request, state waits.compactionMs and waits.retentionMs in a subject file.',
    );
    return subject;
  }

  const waits = { ...subject.waits };
  const excessiveWaits: typeof waits = {};
  for (const work of ['compaction', 'retention'] as const) {
    const key = `${work}Ms` as const;
    const ms = described[key];
    if (ms === undefined || key in waits) continue;
    if (ms <= maxWaitMs) waits[key] = ms;
    else {
      excessiveWaits[key] = ms;
      const time = maxWaitText(ms);
      note(`The broker needs up to ${time} for ${work}, so a run tests it only with --max-wait ${time}.`);
    }
  }
  return { ...subject, waits, excessiveWaits };
}
