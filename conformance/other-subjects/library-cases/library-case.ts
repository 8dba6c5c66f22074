/**
 * The definition of a case that performs operations on a library, without a broker.
 *
 * Rules   every declared requirement is checked at least once for every axis value, as in `case.ts`.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext, CaseFacts } from '../../case.ts';
import type { CaseExpect, Expect } from '../../driver/checks/expect.ts';
import { CaseEnded } from '../../driver/endings.ts';
import type {
  LibraryArgs,
  LibraryFeature,
  LibraryOk,
  LibraryOperationName,
} from '../../driver/library/operations.ts';
import type { LibraryCalls } from '../../driver/library/subject.ts';

export interface LibraryCase extends CaseFacts {
  /** The operations that the library must offer. */
  readonly operations: readonly LibraryOperationName[];
  /** The case uses those of them that the library offers, and needs at least one. */
  readonly anyOperations?: readonly LibraryOperationName[];
  readonly axes?: Readonly<Record<string, readonly string[]>>;
  /** The case kills the process of the library. */
  readonly kills?: boolean;
  /** A request with a correct answer, of a case that compares answers in parts. */
  sample?(): { readonly operation: LibraryOperationName; readonly args: object; readonly ok: object };
  run(context: LibraryContext): Promise<void>;
}

export interface LibraryContext extends LibraryCalls {
  /**
   * Runs one example, and returns whether it has not failed. An `error` or unreadable bytes violate the
   * requirement, and `unsupported` skips the example. Neither ends the case.
   */
  example(requirement: RequirementId, title: string, work: () => Promise<void>): Promise<boolean>;
  /** An example that performs one operation and compares its whole answer. */
  answers<Name extends LibraryOperationName>(
    requirement: RequirementId,
    operation: Name,
    args: LibraryArgs<Name>,
    expected: LibraryOk<Name>,
  ): Promise<boolean>;
  readonly expect: Expect;
  readonly axis: Readonly<Record<string, string>>;
}

/** What a report shows about a failure, besides the last request. */
export interface FailureFacts {
  /** The compared value, without the request or the steps that the label of its check has. */
  readonly about?: string;
  /** The steps that have led to the request. By default they are the earlier operations on a log. */
  readonly history?: readonly string[];
  /** The number of steps in the scenario, and its file if it was saved. */
  readonly scenario?: { readonly steps: number; readonly path: string | undefined };
}

/** What the runner adds for models, and for other cases that adapt to the library. */
export interface ModelContext extends LibraryContext, Pick<CaseContext, 'random' | 'enforces' | 'noteGap'> {
  readonly expect: CaseExpect;
  offers(operation: LibraryOperationName): boolean;
  hasFeature(feature: LibraryFeature): boolean;
  /**
   * Does the work only in the first case that names this key. Later cases on the same library get its result.
   */
  once<Value>(key: string, work: () => Promise<Value>): Promise<Value>;
  /** The returned function makes the last request so far the evidence of the next failed check. */
  markExchange(): (facts: FailureFacts) => void;
  /** Saves a scenario, and returns its path if it has one. */
  keepScenario(scenario: { readonly model: string }): string | undefined;
}

export const defineLibraryCase = (definition: LibraryCase): LibraryCase => definition;

/** Whether `call` has thrown because the library answered `unsupported`. */
export const isUnsupported = (error: unknown): error is CaseEnded =>
  error instanceof CaseEnded && error.ending.kind === 'inapplicable';
