/**
 * Finds the cases in which an input that goes wrong hides or spoils a later one that does not depend on it.
 *
 * Method  a run on the simulated reference shows the inputs of a case: the requests whose responses it
 *         checks. Two inputs are alike if both are refused, if both are writes and the first is refused, or
 *         if one line checks both under different labels. The case then runs again on a broker that mistreats
 *         only the first of them, and must still pass the checks of the second.
 * Limits  only a Produce is accepted with its effect; for any other API the response merely loses its errors.
 */
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import type { CaseContext, CaseDefinition } from '../../conformance/case.ts';
import type { Outcome } from '../../conformance/driver/checks/expect.ts';
import { show } from '../../conformance/driver/checks/values.ts';
import { framed } from '../../conformance/driver/subject/session.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import type { Claims } from '../../conformance/judging/claims.ts';
import { changesNothing } from '../../conformance/judging/diagnosis/dependence.ts';
import { errorsIn } from '../../conformance/judging/diagnosis/exchanges.ts';
import {
  unlessInvalid,
  withBody,
  withNumbers,
  withRows,
} from '../../conformance/mutants/messages/limitation.ts';
import { batch, records } from '../../conformance/testkit/records/batches.ts';
import { decodeRequest, decodeResponse, encodeRequest } from '../../conformance/wire/request.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import { lastZooKeeperRelease } from '../../spec/protocol/releases.ts';
import { allProfiles, simRun } from '../support/sim-run.ts';

/** The broker closes the connection instead of a response, or accepts a request that it must refuse. */
type Mistake = 'closed' | 'accepted';

interface Check {
  /** The line of the case or its helper that has made it. */
  readonly site: string;
  readonly label: string;
  readonly passed: boolean;
}

interface Step extends ReturnType<typeof decodeRequest> {
  readonly connection: unknown;
  /** Those that the case has made after this response and before the next one. */
  readonly checks: Check[];
  isRefused?: boolean;
}

const inZooKeeperMode: Claims = { ...allProfiles, release: lastZooKeeperRelease, mode: 'zk' };

const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');

/** Returns a Produce request that the reference accepts, for the same partitions. */
function validProduce({ version, header, body }: Step): Uint8Array {
  const valid = withRows(body, 'topicData.partitionData', (row) => ({
    ...row,
    records: batch(records(1, 0n)),
  }));
  const { correlationId, clientId } = header as { correlationId: number; clientId: string | null };
  return encodeRequest(
    'Produce',
    version,
    { ...valid, acks: -1, transactionalId: null },
    { correlationId, clientId },
  );
}

/** The requests and checks of one run of a case, on a broker that may mistreat one request. */
class Recording {
  readonly steps: Step[] = [];
  readonly #mistakes: ReadonlyMap<number, Mistake>;
  readonly #closed = new Set<unknown>();
  #answered: Step | undefined;
  #isRunning = false;

  /** `mistakes` has the positions of requests among those of the case. */
  constructor(mistakes: ReadonlyMap<number, Mistake> = new Map()) {
    this.#mistakes = mistakes;
  }

  async run(definition: CaseDefinition): Promise<Step[]> {
    const claims = definition.needs?.includes('zookeeper') ? inZooKeeperMode : allProfiles;
    const inner = await openSimulated(claims);
    const call = async (name: string, args: Tree): Promise<unknown> => {
      if (name === 'wire.send' && this.#isRunning) return await this.#send(inner, args);
      if (name === 'wire.receive') return await this.#receive(inner, args);
      return await inner.call(name as never, args as never);
    };
    let attempts = 0;
    const run = async (context: CaseContext): Promise<void> => {
      if (attempts++ > 0) return;
      this.#isRunning = true;
      await definition.run({ ...context, expect: this.#watching(context.expect) }).finally(() => {
        this.#isRunning = false;
      });
    };
    await simRun(
      { ...inner, call } as Subject,
      [{ ...definition, run }],
      {},
      { claims, skipsRestarts: true },
    );
    return this.steps;
  }

  async #send(inner: Subject, args: Tree): Promise<unknown> {
    const sent = unlessInvalid(() => decodeRequest(Buffer.from(String(args.bytes), 'base64').subarray(4)));
    if (sent === undefined) return await inner.call('wire.send', args as never);

    const step = { ...sent, connection: args.connection, checks: [] };
    const mistake = this.#mistakes.get(this.steps.push(step) - 1);
    if (mistake === 'closed') this.#closed.add(args.connection);
    if (this.#closed.has(args.connection)) return { ok: {} };

    const isReplaced = mistake === 'accepted' && sent.api === 'Produce';
    const bytes = isReplaced ? base64(framed(validProduce(step))) : args.bytes;
    return await inner.call('wire.send', { ...args, bytes } as never);
  }

  async #receive(inner: Subject, args: Tree): Promise<unknown> {
    if (this.#closed.has(args.connection)) return { ok: { closed: true } };
    const answer = await inner.call('wire.receive', args as never);
    const frame = Buffer.from((answer as { ok?: { frame?: string } }).ok?.frame ?? '', 'base64');
    const at = this.steps.findLastIndex(
      ({ connection, header }) =>
        connection === args.connection && frame.length >= 4 && header.correlationId === frame.readInt32BE(0),
    );
    const step = this.steps[at];
    this.#answered = step;
    if (step === undefined) return answer;

    const response = unlessInvalid(() => decodeResponse(step.api, step.version, new Uint8Array(frame)));
    step.isRefused = response !== undefined && errorsIn(response.body).length > 0;
    if (this.#mistakes.get(at) !== 'accepted') return answer;
    const accepted = withBody(frame, step, (body) => withNumbers(body, /^errorCode$/, () => 0));
    return { ok: { frame: base64(accepted ?? frame) } };
  }

  /** Returns an `expect` that also notes each check at the step that was answered last. */
  #watching(expect: CaseContext['expect']): CaseContext['expect'] {
    const watching = (...args: Parameters<typeof expect>): object => {
      const step = this.#answered;
      const site = new Error().stack!.split('\n')[2]!.match(/[^/]+:\d+/)?.[0] ?? '';
      const matchers = Object.entries(expect(...args)) as [string, (...given: unknown[]) => Outcome][];
      const noting = matchers.map(([name, matcher]) => [
        name,
        (...given: unknown[]): Outcome => {
          const outcome = matcher(...given);
          step?.checks.push({ site, label: `${args[0]} ${args[2]}`, passed: outcome.passed });
          return outcome;
        },
      ]);
      return Object.fromEntries(noting);
    };
    return Object.assign(watching, expect) as CaseContext['expect'];
  }
}

const namesIn = ({ body }: Step): string[] =>
  JSON.stringify(body, (_, each) =>
    typeof each === 'bigint' || each instanceof Uint8Array ? null : each,
  ).match(/ktck-[^"]+/g) ?? [];

function areAlike(first: Step, second: Step): boolean {
  const [[one], [other]] = [first.checks, second.checks];
  if (!one || !other || one.label === other.label || first.api !== second.api) return false;
  if (first.isRefused && (second.isRefused || second.api === 'Produce')) return true;
  return one.site === other.site && show(first.body) !== show(second.body);
}

/**
 * Whether the last of these steps needs none of the others: they change nothing, or it names other resources
 * than the first.
 */
function isIndependent(steps: readonly Step[]): boolean {
  const [first, last] = [namesIn(steps[0]!), namesIn(steps.at(-1)!)];
  if (first[0] && last[0] && !first.some((name) => last.includes(name))) return true;
  // A Fetch changes its session.
  return steps
    .slice(0, -1)
    .every(
      ({ api, body, isRefused }) => (isRefused || changesNothing(api)) && !(Number(body.sessionEpoch) >= 0),
    );
}

/**
 * Returns the positions of inputs and of the next independent one that is alike, for the first input of each
 * line.
 */
function pairsOfInputs(steps: readonly Step[]): [number, number][] {
  const bySite = new Map<string, [number, number]>();
  for (const [at, step] of steps.entries()) {
    const site = step.checks[0]?.site;
    if (site === undefined || bySite.has(site)) continue;
    const next = steps.findIndex((other, later) => later > at && areAlike(step, other));
    if (next >= 0 && isIndependent(steps.slice(at, next + 1))) bySite.set(site, [at, next]);
  }
  return [...bySite.values()];
}

/**
 * Returns the labels of the checks of the second input: its own, and those that follow both inputs on the
 * same lines.
 */
function checksOfSecond(steps: readonly Step[], first: number, second: number): string[] {
  const between = steps.slice(first, second).flatMap(({ checks }) => checks);
  const following = steps.slice(second).flatMap(({ checks }) => checks);
  const repeated = following.filter(
    ({ site, label }, at) => site === between[at]?.site && label !== between[at].label,
  );
  return [following[0]!, ...repeated].map(({ label }) => label);
}

/** Describes each input of the case whose failure hides or spoils the checks of an independent one. */
export async function spoilingInputs(definition: CaseDefinition): Promise<string[]> {
  const steps = await new Recording().run(definition);
  const found: string[] = [];

  for (const [first, second] of pairsOfInputs(steps)) {
    const {
      checks: [own],
      isRefused,
    } = steps[first]!;
    for (const mistake of isRefused ? (['closed', 'accepted'] as const) : (['closed'] as const)) {
      const again = await new Recording(new Map([[first, mistake]])).run(definition);
      const made = again.slice(first).flatMap(({ checks }) => checks);
      const lost = checksOfSecond(steps, first, second).find(
        (wanted) => !made.some(({ label, passed }) => label === wanted && passed),
      );
      if (lost === undefined) continue;
      const effect = made.some(({ label }) => label === lost) ? 'spoils' : 'hides';
      found.push(`${definition.id}: ${mistake} at ${own!.site} (${own!.label}) ${effect} ${lost}`);
    }
  }
  return found;
}
