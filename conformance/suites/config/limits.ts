/**
 * Tables of changes at and beside the limits of settings. They are sent with validate_only, so that nothing
 * changes.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import { changeConfigs, SET } from '../../testkit/admin/configs.ts';

export type Settings = Readonly<Record<string, string | number | bigint>>;

export interface Trial {
  readonly settings: Settings;
  readonly isValid: boolean;
}

type Values = readonly Settings[string][];

/**
 * Makes one trial, which is a change and whether it is valid, for each value. `beside` is set in the same
 * request.
 */
export const trialsOf = (name: string, valid: Values, invalid: Values, beside: Settings = {}): Trial[] =>
  [...valid, ...invalid].map((value, at) => ({
    settings: { ...beside, [name]: value },
    isValid: at < valid.length,
  }));

/** Makes valid trials for both limits, and invalid ones for the numbers just outside them. */
export const trialsAtLimits = (name: string, min: number, max: number, beside: Settings = {}): Trial[] =>
  trialsOf(name, [min, max], [min - 1, max + 1], beside);

/** Expects error 0 for the valid trials, and one of `errors` for the others. */
export async function expectLimits(
  { client, expect, eachExample }: CaseContext,
  id: RequirementId,
  [type, resource]: readonly [type: number, name: string],
  errors: readonly string[],
  trials: readonly Trial[],
): Promise<void> {
  await eachExample(trials, async ({ settings, isValid }) => {
    const changes = Object.entries(settings).map(([name, value]) => [name, SET, String(value)] as const);
    const [code] = await changeConfigs(client, [[type, resource, changes]], { validateOnly: true });
    const what = changes.map(([name, , value]) => `${name}="${value}"`).join(' and ');
    expect(id, code, `error code for ${what} of "${resource}"`).isOneOfErrors(isValid ? ['NONE'] : errors);
  });
}

/** Lines for server.properties, with settings at their limits and times in minutes or hours. */
export const fileAtLimits = {
  'background.threads': '10',
  'connections.max.idle.ms': '-1',
  'log.cleaner.dedupe.buffer.size': '16777216',
  'log.cleaner.threads': '4',
  'log.flush.scheduler.interval.ms': '7000',
  'log.retention.minutes': '90',
  'log.roll.hours': '5',
  'log.roll.jitter.hours': '1',
  'num.io.threads': '9',
  'num.network.threads': '4',
  'queued.max.request.bytes': '0',
  'group.consumer.min.heartbeat.interval.ms': '2000',
  'group.consumer.heartbeat.interval.ms': '3000',
  'group.consumer.max.heartbeat.interval.ms': '12000',
  'group.consumer.min.session.timeout.ms': '10000',
  'group.consumer.session.timeout.ms': '20000',
  'group.consumer.max.session.timeout.ms': '30000',
} as const;
