/** The flags of `ktck run`, and which of them suit a subject. */
import type { Shard } from '../../conformance/runner/scheduling/shards.ts';
import type { Profile } from '../../spec/requirements/define.ts';
import { CommandError, exitCodes } from '../exit.ts';
import type { FormatTarget } from '../io/write-formats.ts';
import type { BrokerFlags } from '../subjects/broker-facts.ts';
import type { Choice } from '../subjects/chosen-adapter.ts';
import type { DebugFlags } from './debug-flags.ts';
import type { SelectionFlags } from './selection-flags.ts';

export interface ClaimFlags {
  readonly profile?: Profile[];
  readonly release?: string;
}

export interface RunFlags extends BrokerFlags, DebugFlags, SelectionFlags, ClaimFlags {
  jobs?: number;
  seed?: number;
  out?: string;
  strict?: boolean;
  timeoutScale?: number;
  allowRemote: string[];
  allowCrash?: boolean;
  topic: string[];
  failFast?: boolean;
  verbose?: boolean;
  subject?: string;
  adapter?: string;
  commandConfig?: string;
  connectTo?: Choice['connectTo'];
  format: FormatTarget[];
  baseline?: string;
  shard?: Shard;
  durations?: string;
  quick?: boolean;
  budget?: number;
  evidence: 'failures' | 'all';
  rerunFailed?: string;
  continue?: string;
  cluster?: string;
  cases: string[];
}

/** Refuses the flags that are only for brokers if the subject is a client, and the other way round. */
export function refuseUnused(
  flags: Partial<
    Pick<RunFlags, 'subject' | 'adapter' | 'commandConfig' | 'connectTo' | 'topic' | 'allowCrash' | 'cluster'>
  >,
  isClient: boolean,
): void {
  const { subject, adapter, commandConfig, connectTo, topic, allowCrash, cluster } = flags;
  const given = isClient
    ? {
        subject,
        adapter,
        topic: topic?.[0],
        'allow-crash': allowCrash,
        'command-config': commandConfig,
        'connect-to': connectTo,
      }
    : { cluster };
  const [name] = Object.entries(given).find(([, value]) => value !== undefined) ?? [];
  if (name !== undefined)
    throw new CommandError(
      exitCodes.usage,
      `--${name} is ${isClient ? 'not' : 'only'} for a subject client:COMMAND: leave it out.`,
    );
}
