/**
 * The steps of a random scenario for a client library: how they are drawn, saved and shown. A step changes a
 * setting, plans a fault of the proxy, lets an application produce or call its consumer, or changes the
 * cluster or the group.
 */
import type { Arbitrary } from 'fast-check';
import {
  anyOf,
  flag,
  list,
  object,
  objectWith,
  oneOf,
  text,
  type ValueOf,
  whole,
} from '../../../driver/library/shapes.ts';
import { settingValue } from '../../../driver/subject/client-adapter.ts';
import type { FastCheck } from '../../../properties/scenarios/fields.ts';
import type { ClientContext } from '../client-case.ts';
import { drawn, librarySettings, metadataAges } from '../variation.ts';
import { faultTable, lateMessages } from './fault-table.ts';

export const partitionCount = 3;
export const scenarioModel = 'client-faults';

/** Names all faults of an API, as steps do. */
const faultNames = (api: string): string[] => Object.keys(faultTable[api]!).map((name) => `${api}: ${name}`);
const partition = whole(0, partitionCount - 1);
const producer = oneOf('plain', 'idempotent');
/** Libraries accept a million bytes by default, and brokers a mebibyte. */
const mostBytes = { send: 990_000, write: 1_048_000 };
/** The calls of a consumer's application. `pause` resumes after a moment, and `stay-paused` does not. */
const calls = ['seek', 'pause', 'commit', 'stay-paused', 'resume', 'subscribe'] as const;

const step = anyOf(
  object({ do: oneOf('set'), client: oneOf('consumer', 'producer'), name: text, value: settingValue }),
  object({ do: oneOf('metadata-age'), ms: whole(1) }),
  object({ do: oneOf('most-members', 'other-members'), count: whole(1, 20) }),
  object({
    do: oneOf('fault'),
    fault: oneOf(...Object.keys(faultTable).flatMap(faultNames)),
    times: whole(1, 10),
  }),
  objectWith(
    { do: oneOf('send'), producer, partitions: list(partition) },
    { bytes: whole(0, mostBytes.send) },
  ),
  object({ do: oneOf('stream'), producer, records: whole(1, 100), namesPartition: flag }),
  object({ do: oneOf('begin', 'commit', 'abort'), partitions: list(partition) }),
  objectWith({ do: oneOf('write'), partition }, { bytes: whole(0, mostBytes.write) }),
  object({ do: oneOf('move-leader'), partition }),
  object({ do: oneOf('hold'), message: oneOf(...Object.keys(faultTable).flatMap(lateMessages)) }),
  object({ do: oneOf('call'), call: oneOf(...calls) }),
  object({ do: oneOf('move'), partition, broker: whole(0, 2) }),
  object({
    do: oneOf('start-member', 'kill-member', 'remove-members', 'close-connections', 'grant-sessions'),
  }),
);

export type Step = ValueOf<typeof step>;
export type CallName = (typeof calls)[number];

/** A saved scenario. */
export const clientScenario = object({ model: oneOf(scenarioModel), steps: list(step) });

/** Whether a step only changes what later steps do. */
export const isPreparation = (each: Step): boolean => /^(set|metadata-age|most-members|fault)$/.test(each.do);

/**
 * The APIs that get faults more often, because most rules are about them and clients send them all the time.
 * A repeated name is drawn more often.
 */
const busyApis = ['Produce', 'Produce', 'Produce', 'Fetch', 'Fetch', 'Metadata', 'OffsetCommit'];

/** Returns the fast-check arbitraries of the four kinds of steps. */
function arbitraries(fc: FastCheck) {
  const any = fc.constantFrom;
  const kind = (names: readonly Step['do'][], fields = {}) =>
    fc.record({ do: any(...names), ...fields }, { noNullPrototype: true }) as Arbitrary<Step>;
  const partition = fc.nat(partitionCount - 1);
  const partitions = (minLength: number) => fc.array(partition, { minLength, maxLength: 5 });
  const producer = any('plain', 'idempotent', 'idempotent');
  const bytes = (most: number) => fc.oneof(fc.nat(most), any(most));
  const fault = (apis: readonly string[]) =>
    kind(['fault'], { fault: any(...apis).chain((api) => any(...faultNames(api))), times: any(1, 1, 2, 3) });
  const event = fc.oneof(
    { weight: 3, arbitrary: kind(['call'], { call: any('seek', ...calls) }) },
    kind(['move-leader'], { partition }),
    kind(['move'], { partition, broker: fc.nat(2) }),
    kind(['start-member', 'start-member', 'kill-member', 'remove-members']),
  );
  const action = fc.oneof(
    { weight: 11, arbitrary: kind(['send'], { producer, partitions: partitions(2) }) },
    kind(['send'], { producer, partitions: partitions(1), bytes: bytes(mostBytes.send) }),
    {
      weight: 2,
      arbitrary: kind(['stream'], {
        producer,
        records: fc.integer({ min: 10, max: 40 }),
        namesPartition: fc.boolean(),
      }),
    },
    {
      weight: 4,
      arbitrary: kind(['begin', 'begin', 'commit', 'commit', 'abort'], { partitions: partitions(0) }),
    },
    fc.oneof(kind(['write'], { partition }), kind(['write'], { partition, bytes: bytes(mostBytes.write) })),
    { weight: 6, arbitrary: event },
    kind(['other-members'], { count: fc.integer({ min: 1, max: 8 }) }),
    kind(['close-connections', 'close-connections', 'grant-sessions']),
  );
  const hold = kind(['hold'], {
    message: any(...busyApis, 'Fetch', 'Heartbeat').chain((api) => any(...lateMessages(api))),
  });
  return { fault, event, action, hold };
}

/**
 * Draws the steps of a scenario. Each setting is a step, so that shrinking finds those that matter. Some APIs
 * are sent only when a client starts, so faults come first.
 */
export async function drawSteps(context: ClientContext): Promise<Step[]> {
  const groups = await drawn<Step[][]>(context, (fc) => {
    const { fault, event, action, hold } = arbitraries(fc);
    const apis = Object.keys(faultTable);
    const settings = (['consumer', 'producer'] as const).map((client) =>
      librarySettings(fc, context.testBed.library.settings[client]).map((chosen) =>
        Object.entries(chosen).map(([name, value]): Step => ({ do: 'set', client, name, value })),
      ),
    );
    const sizes = fc.tuple(
      metadataAges(fc).map((ms): Step => ({ do: 'metadata-age', ms })),
      fc.constantFrom(1, 2, 2, partitionCount + 1).map((count): Step => ({ do: 'most-members', count })),
    );
    const later = fc.oneof(
      { weight: 4, arbitrary: fc.tuple(fc.oneof(fault(apis), fault(busyApis)), action) },
      fc.tuple(hold, event),
    );
    const first = fc.array(fault(apis), { minLength: 5, maxLength: 5 });
    return fc.tuple(...settings, sizes, first, ...Array<typeof later>(25).fill(later));
  });
  return groups.flat();
}

export function stepText(each: Step): string {
  if (each.do === 'fault') return each.times > 1 ? `${each.fault} ×${each.times}` : each.fault;
  const { do: action, ...details } = each;
  return [action, ...Object.values(details)].join(' ');
}
