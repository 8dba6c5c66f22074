/**
 * Runs a library case once and returns its observations, with the requests and answers of the failed ones.
 *
 * Errors  a broken adapter is a `harness-fault`, an unexpected exception a `kit-fault`; neither counts against the library.
 */

import { makeExpect, type Observation } from '../../driver/checks/expectations.ts';
import { CaseEnded, unexpected } from '../../driver/endings.ts';
import { checkedAnswer, shown } from '../../driver/library/check-answer.ts';
import type {
  LibraryAnswer,
  LibraryArgs,
  LibraryOk,
  LibraryOperationName,
  LibraryOutcome,
} from '../../driver/library/operations.ts';
import { AdapterFault, type LibrarySubject } from '../../driver/library/subject.ts';
import type { LibraryCase, LibraryContext, ModelContext } from '../../library/library-case.ts';
import type { Trace } from '../../verdict/attempt.ts';
import { WireError } from '../../wire/wire-error.ts';

/** One request with its answer. */
export interface Exchange {
  readonly operation: LibraryOperationName;
  readonly args: object;
  readonly answer: unknown;
}

export interface Performed {
  readonly trace: Trace;
  /** The last exchange before each failed expectation, or before an early end. */
  readonly exchanges: readonly Exchange[];
  /** That of each failed expectation, by its label. */
  readonly checked: ReadonlyMap<string | undefined, Exchange>;
}

interface Execution extends Pick<ModelContext, 'random' | 'enforces' | 'keepScenario'> {
  readonly definition: LibraryCase;
  readonly axis: Readonly<Record<string, string>>;
  readonly subject: LibrarySubject;
  readonly directory: string;
}

/** Runs the case. Never throws. */
export async function performCase({ definition, subject, ...given }: Execution): Promise<Performed> {
  const leftOut = new Set<string>();
  const observations: Observation[] = [];
  const exchanges = new Set<Exchange>();
  const checked = new Map<string | undefined, Exchange>();
  let last: Exchange | undefined;
  const keepLast = (): void => void (last && exchanges.add(last));
  const ask = async <Name extends LibraryOperationName>(
    operation: Name,
    args: LibraryArgs<Name>,
  ): Promise<LibraryOutcome<Name>> => {
    last = { operation, args, answer: undefined };
    const answer = await subject.call(operation, args);
    last = { operation, args, answer };
    return supported(checkedAnswer(operation, answer, subject.source));
  };
  const expect = makeExpect(definition.checks, (observation) => {
    observations.push(observation);
    if (observation.passed || last === undefined) return;
    keepLast();
    checked.set(observation.at, last);
  });
  const call: LibraryContext['call'] = async (operation, args) =>
    okOf(operation, args, await ask(operation, args));
  const context: ModelContext = {
    ...given,
    call,
    errorOf: async (operation, args) => {
      const answer = await ask(operation, args);
      return 'error' in answer ? answer.error.code : undefined;
    },
    answers: async (requirement, operation, args, expected) => {
      const answer = await call(operation, args);
      expect(requirement, answer, `the answer to ${operation}(${shown(args)})`).equals(expected);
    },
    expect,
    offers: (operation) => subject.operations.has(operation),
    leaveOut: (part) => void leftOut.add(part),
    markExchange: () => {
      const marked = last;
      return () => {
        last = marked;
      };
    },
    kill: async () => await subject.kill!(),
  };
  const ended = await endingOf(definition.run(context));
  if (ended.ending || ended.fault) keepLast();
  return {
    trace: { observations, counters: {}, leftOut: [...leftOut], ...ended },
    exchanges: [...exchanges],
    checked,
  };
}

/** A part that the library does not have is not applicable. */
function supported<Name extends LibraryOperationName>(answer: LibraryAnswer<Name>): LibraryOutcome<Name> {
  if (!('unsupported' in answer)) return answer as LibraryOutcome<Name>;
  const { feature, reason } = answer.unsupported;
  throw new CaseEnded({ kind: 'inapplicable', reason: `the library does not support ${feature}: ${reason}` });
}

function okOf<Name extends LibraryOperationName>(
  operation: Name,
  args: LibraryArgs<Name>,
  answer: LibraryOutcome<Name>,
): LibraryOk<Name> {
  if ('ok' in answer) return answer.ok;
  const { code, message } = answer.error;
  return unexpected('error-answer', `${operation}(${shown(args)}) answered the error ${code}: ${message}`);
}

async function endingOf(running: Promise<void>): Promise<Pick<Trace, 'ending' | 'fault'>> {
  try {
    await running;
    return {};
  } catch (error) {
    if (error instanceof CaseEnded) return { ending: error.ending };
    if (error instanceof AdapterFault) return { fault: { of: 'harness', message: error.message } };
    // Bytes of the library that cannot be decoded; without an offset it is the case that cannot encode.
    if (error instanceof WireError && error.offset >= 0) {
      const message = `bytes from the library cannot be decoded: ${error.message}`;
      return { ending: { kind: 'unexpected', diagnosis: 'undecodable', message } };
    }
    const why = error instanceof Error ? (error.stack ?? error.message) : String(error);
    return { fault: { of: 'kit', message: `the case threw: ${why.split('\n').slice(0, 4).join(' | ')}` } };
  }
}
