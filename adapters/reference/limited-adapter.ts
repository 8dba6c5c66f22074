/**
 * `builtin:limited/<names or seed>`: the reference broker with limitations, in the simulator. `?brokers=3`
 * gives every cluster three brokers; with `?sockets` it runs as processes, and any client can connect to the
 * addresses of its nodes.
 *
 * Errors  an unknown name is `SubjectUnavailable`.
 */
import { type Adapter, type Subject, SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import {
  drawLimitations,
  limitationForms,
  limitationNamed,
  selfTests,
} from '../../conformance/mutants/messages/catalogue.ts';
import type { Limitation } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { withLimitedListeners } from './limited-listeners.ts';
import { referenceAdapter } from './reference-adapter.ts';
import { referenceAddress } from './reference-address.ts';
import { referenceProcessAdapter } from './reference-process-adapter.ts';

export const limitationsOf = (names: readonly string[]): Limitation[] =>
  names.map((name) => {
    const limitation = limitationNamed(name);
    if (limitation) return limitation;
    throw new SubjectUnavailable(
      `There is no limitation "${name}". Give a seed, or some of these with commas between them: ${limitationForms.join(', ')}.`,
    );
  });

export const limitedAdapter: Adapter = {
  scheme: 'builtin:limited',
  open: async (address, options): Promise<Subject> => {
    const [chosen = '', query] = address.replace(/^builtin:limited\//, '').split('?');
    const names = /^\d+$/.test(chosen) ? drawLimitations(Number(chosen)) : chosen.split(',');
    const limitations = limitationsOf(names);
    const [adapter, limit] = new URLSearchParams(query).has('sockets')
      ? [referenceProcessAdapter, withLimitedListeners]
      : [referenceAdapter, withLimitations];
    const inner = await adapter.open(adapter.scheme, options);
    const name = `limited reference (${names.join(',')})`;
    return { ...limit(inner, limitations, referenceAddress(address).brokers), name, address };
  },
};

/** `builtin:self/<name>`: fixed limitations on one broker that the runner cannot restart or configure. */
export const selfTestAdapter: Adapter = {
  scheme: 'builtin:self',
  open: async (address, options): Promise<Subject> => {
    const name = address.replace(/^builtin:self\//, '');
    const names = selfTests.get(name);
    if (!names)
      throw new SubjectUnavailable(
        `There is no self-test subject called ${name}; choose one of ${[...selfTests.keys()].join(', ')}.`,
      );
    const limited = await limitedAdapter.open(`builtin:limited/${names}`, options);
    return { ...limited, name: `self/${name}`, address, capabilities: new Set(['wire', 'time']) };
  },
};
