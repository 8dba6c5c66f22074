/**
 * Finds out whether a library's adapter accepts large offsets and broker ids in the decisions of replicas. It
 * *probes* with recorded examples (vectors) whose numbers it has raised. Numbers that the adapter cannot take
 * are left out of the cases, so that a shortcut of the adapter does not count as a bug of the library.
 *
 * Shape   an adapter that does not name the feature may rely on a log that begins at offset 0, or on the
 *         brokers 1 to 3. The probes cross no boundary, so a narrow type or a comparison as text passes them,
 *         and then fails an example.
 * Errors  no answer to a probe counts against the library or its adapter.
 */
import { makeExpect } from '../../driver/checks/expectations.ts';
import type { LibraryFeature, LibraryOperationName } from '../../driver/library/operations.ts';
import { AdapterError } from '../../driver/library/subject.ts';
import {
  argsOf,
  type DecisionVector,
  decisionVectors,
  expectNamedParts,
  hasLaterLogStart,
} from './decision-vectors.ts';
import type { Kind } from './example-numbers.ts';
import type { ModelContext } from './library-case.ts';
import { type Limits, movedBy } from './magnitudes.ts';

/** A kind of number that an adapter may assume to be small, unless it declares the feature. */
interface Assumption {
  readonly kind: Kind;
  readonly feature: LibraryFeature;
  /** The files with the vectors of the operation. */
  readonly files: readonly string[];
}

const logStart: Assumption = {
  kind: 'offset',
  feature: 'any-log-start',
  files: ['high-watermark', 'truncation', 'isr', 'fencing'],
};

const assumptions: Partial<Record<LibraryOperationName, Assumption>> = {
  'leader.replicate': logStart,
  'follower.applyFetch': logStart,
  'follower.receiveFetch': logStart,
  'broker.leaderAndIsr': { kind: 'id', feature: 'any-broker-id', files: ['leader-and-isr'] },
};

const smallAmount = 100n;
const safeAmount = 2n ** 52n;

const moved = (vector: DecisionVector, kind: Kind, amount: bigint): DecisionVector =>
  movedBy(vector.operation, vector, new Map([[kind, amount]]));

async function passesAll({ call }: ModelContext, vectors: readonly DecisionVector[]): Promise<boolean> {
  for (const vector of vectors) {
    const answer = await call(vector.operation, argsOf(vector) as never).catch(() => undefined);
    const results = [answer !== undefined];
    const requirements = vector.checks.map(({ requirement }) => requirement);
    const expect = makeExpect(requirements, ({ passed }) => void results.push(passed));
    if (answer) expectNamedParts(expect, vector, answer);
    if (results.includes(false)) return false;
  }
  return true;
}

/** The shortest time of a correct answer. A busy machine delays single answers, so a slow one is repeated. */
async function answerMs(context: ModelContext, vector: DecisionVector, enoughMs: number): Promise<number> {
  let shortestMs = Infinity;
  for (let attempt = 0; attempt < 8 && shortestMs > enoughMs; attempt++) {
    const startMs = performance.now();
    if (!(await passesAll(context, [vector]))) break;
    shortestMs = Math.min(shortestMs, performance.now() - startMs);
  }
  return shortestMs;
}

/**
 * An adapter that fills its log from offset 0 gives correct answers, until it runs out of time or memory. The
 * log start offset doubles, so that this shows while it is harmless. One that only reserves the memory throws
 * or exits at the last request.
 */
async function fillsFromZero(context: ModelContext, vector: DecisionVector): Promise<boolean> {
  const limitMs = 3 * (await answerMs(context, vector, 1)) + 15;
  for (let start = smallAmount; start < 2n ** 31n; start *= 2n)
    if ((await answerMs(context, moved(vector, 'offset', start), limitMs)) >= limitMs) return true;
  return await context.errorOf(vector.operation, argsOf(moved(vector, 'offset', safeAmount)) as never).then(
    () => false,
    () => true,
  );
}

/**
 * Returns the limit for numbers of this kind, and a text on what it leaves out. Returns `undefined` if no
 * limit is needed.
 */
async function probe(
  context: ModelContext,
  operation: LibraryOperationName,
  { kind, files }: Assumption,
): Promise<{ limit: bigint; leftOut: string } | undefined> {
  const passed: DecisionVector[] = [];
  let errors = 0;
  const call: ModelContext['call'] = async (name, args) =>
    await context.call(name, args).catch((error: unknown) => {
      if (error instanceof AdapterError) errors += 1;
      throw error;
    });
  const vectors = files
    .flatMap(decisionVectors)
    .filter(
      (each) => each.operation === operation && each.config.epochs?.length !== 0 && !hasLaterLogStart(each),
    );
  // After each error a new process has to start, and a missing answer takes a whole timeout.
  for (const vector of vectors)
    if (errors === 0 && (await passesAll({ ...context, call }, [vector]))) passed.push(vector);
  const raisedBy = (amount: bigint): DecisionVector[] => passed.map((each) => moved(each, kind, amount));
  if (errors > 0 || passed.length === 0)
    return { limit: 0n, leftOut: `large ${kind}s in ${operation}, which already fails with small ones` };
  if (!(await passesAll(context, raisedBy(smallAmount))))
    return {
      limit: 0n,
      leftOut: `large ${kind}s in ${operation}, which fails with ${kind}s from ${smallAmount}`,
    };
  if (kind !== 'offset') return undefined;
  if (await fillsFromZero(context, passed[0]!))
    return {
      limit: 0n,
      leftOut: `large offsets in ${operation}, which slows down or fails as the log start offset rises`,
    };
  // No log that begins at offset 0 outgrows floating-point numbers.
  if (await passesAll(context, raisedBy(2n ** 62n + smallAmount))) return undefined;
  return { limit: safeAmount, leftOut: `offsets above 2^53 in ${operation}, which fails with them` };
}

/** Returns the limits for the numbers in an operation, and notes what they leave out as a gap of the case. */
export async function limitsOf(context: ModelContext, operation: LibraryOperationName): Promise<Limits> {
  const assumption = assumptions[operation];
  if (assumption === undefined || context.hasFeature(assumption.feature)) return {};
  const found = await context.once(operation, async () => await probe(context, operation, assumption));
  if (found === undefined) return {};
  context.noteGap('not-offered', `${found.leftOut}; name the feature ${assumption.feature} to test them`, []);
  return { [assumption.kind]: found.limit };
}
