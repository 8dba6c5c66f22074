/**
 * Retention and compaction run in the background of a broker. A case that waits for them gets broker settings that make them frequent, or
 * waits as long as the subject states.
 *
 * Units   milliseconds of the subject's clock.
 */
import type { BackgroundWork, CaseDefinition } from '../case.ts';
import type { Subject, Waits } from '../driver/operations.ts';

type Config = Readonly<Record<string, string>>;
type Offers = Pick<Subject, 'capabilities' | 'waits'>;

const kinds: Readonly<Record<BackgroundWork, { readonly wait: keyof Waits; readonly config: Config }>> = {
  retention: {
    wait: 'retentionMs',
    // A broker that does not know the second setting keeps its own initial delay.
    config: { 'log.retention.check.interval.ms': '200', 'log.initial.task.delay.ms': '200' },
  },
  compaction: { wait: 'compactionMs', config: { 'log.cleaner.backoff.ms': '100' } },
};

/** No case waits more often than this for one kind of work. */
const mostWaits = 12;

/** The broker settings of the cluster on which the case runs. */
export function configOf(definition: CaseDefinition, subject: Offers): Config {
  const { config = {}, optionalConfig = {}, waitsFor = [] } = definition;
  if (!subject.capabilities.has('config')) return config;
  const unstated = waitsFor.filter((work) => subject.waits?.[kinds[work].wait] === undefined);
  return Object.assign({}, ...unstated.map((work) => kinds[work].config), optionalConfig, config);
}

/** The keys that the subject file lacks for this case. */
export function missingWaits({ waitsFor = [] }: CaseDefinition, subject: Offers): string[] {
  if (subject.capabilities.has('config')) return [];
  const keys = waitsFor.map((work) => kinds[work].wait);
  return keys.filter((key) => subject.waits?.[key] === undefined).map((key) => `waits.${key}`);
}

/** By how much the stated times extend the time limit of the case. */
export const waitingMsOf = ({ waitsFor = [] }: CaseDefinition, { waits = {} }: Offers): number =>
  waitsFor.reduce((sum, work) => sum + mostWaits * (waits[kinds[work].wait] ?? 0), 0);
