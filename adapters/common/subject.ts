/**
 * Builds a subject from handlers, one for each operation that it supports.
 *
 * Shape   an operation without a handler, or whose handler throws `Unsupported`, returns `unsupported`.
 * Errors  `Refused` becomes an `error` with its code. Any other exception gets the code `ADAPTER_FAULT`, an
 *         error of the adapter.
 */

import type { Capability } from '../../conformance/driver/subject/capabilities.ts';
import type { Answer, OperationName, Operations } from '../../conformance/driver/subject/operations.ts';
import { type Subject, SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { unknownOperation } from '../../spec/protocol/similar-name.ts';
import answers from '../../spec/schemas/answer.schema.json' with { type: 'json' };

const operationNames = Object.keys(answers.$defs satisfies Record<OperationName, object>).filter((name) =>
  name.includes('.'),
);

/** One function for each operation that the subject can perform. */
export type Handlers = {
  readonly [Name in OperationName]?: (args: Operations[Name]['args']) => Promise<Operations[Name]['ok']>;
};

/** A handler throws this if its operation has failed, for a reason that has a code. */
export class Refused extends Error {
  override readonly name = 'Refused';
  readonly code: string;
  /** False if the operation may still have taken effect. */
  readonly definite: boolean;

  constructor(code: string, message: string, definite = true) {
    super(message);
    this.code = code;
    this.definite = definite;
  }
}

/**
 * A handler throws this if the subject has the operation, but not with these arguments or not in this state.
 */
export class Unsupported extends Error {
  override readonly name = 'Unsupported';
  readonly feature: string;

  constructor(feature: string, reason: string) {
    super(reason);
    this.feature = feature;
  }
}

/** The argument of `subjectOf`: the properties of a subject, with `handlers` in place of `call`. */
export interface SubjectFacts extends Omit<Subject, 'call' | 'capabilities'> {
  readonly capabilities: readonly Capability[];
  readonly handlers: Handlers;
}

/**
 * Makes a subject from one handler for each operation. An operation without a handler is answered as
 * unsupported.
 */
export function subjectOf({ handlers, capabilities, ...facts }: SubjectFacts): Subject {
  const unknown = unknownOperation('handlers', handlers, operationNames);
  if (unknown !== undefined) throw new TypeError(unknown);
  const call = async <Name extends OperationName>(
    name: Name,
    args: Operations[Name]['args'],
  ): Promise<Answer<Name>> => {
    const handler = handlers[name] as
      | ((args: Operations[Name]['args']) => Promise<Operations[Name]['ok']>)
      | undefined;
    const feature = name.split('.')[0]!;
    if (!handler) return { unsupported: { feature, reason: `${facts.name} cannot perform ${name}` } };
    try {
      return { ok: await handler(args) };
    } catch (error) {
      if (error instanceof SubjectUnavailable) throw error;
      const message = error instanceof Error ? error.message : String(error);
      if (error instanceof Unsupported) return { unsupported: { feature: error.feature, reason: message } };
      if (error instanceof Refused) return { error: { code: error.code, definite: error.definite, message } };
      return { error: { code: 'ADAPTER_FAULT', definite: false, message: `${name}: ${message}` } };
    }
  };
  return { ...facts, capabilities: new Set(capabilities), call };
}
