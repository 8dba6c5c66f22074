/**
 * Loads an adapter from a file and watches it: its answers are checked, and it has a time limit for each
 * operation.
 *
 * Units   time limits are real milliseconds.
 * Errors  `BadAdapter` for a file that is no adapter; `AdapterError` for one that throws, hangs or answers in
 *         another form. Both name the file.
 */

import { existsSync } from 'node:fs';
import type { LibrarySubject } from '../../conformance/driver/library/subject.ts';
import { AdapterError } from '../../conformance/driver/library/subject.ts';
import { keepInheritedPasswords, withoutPasswords } from '../../conformance/driver/security/passwords.ts';
import { currentNameOf } from '../../conformance/driver/subject/capabilities.ts';
import { adapterVersion, type PlugIn } from '../../conformance/driver/subject/plug-in.ts';
import {
  type Adapter,
  type AdapterOptions,
  type Subject,
  SubjectUnavailable,
} from '../../conformance/driver/subject/subject.ts';
import { withCheckedFaults } from '../common/checked-faults.ts';
import { withDiagnosticsAsOutput } from '../common/diagnostics-output.ts';
import { withLimits } from '../common/limits.ts';
import { brokerAnswerError, optionalProperties, subjectError } from './check-subject.ts';
import { withEmptyCluster } from './empty-cluster.ts';
import { defaultExportOf } from './import-file.ts';

/** A file that is no adapter. */
export class BadAdapter extends Error {
  override readonly name = 'BadAdapter';
}

const example = 'export default defineAdapter({ scheme, open })';
const libraryExample = 'export default defineLibrary({ name, version, operations })';
const openLimitMs = 300_000;
const callLimitMs = 60_000;
/** Operations that start or stop processes. */
const slow = /^(cluster|node)\.(start|stop)$/;

/** Reads the default export of the file. */
export async function loadAdapter(file: string): Promise<Adapter<Subject | LibrarySubject>> {
  if (!existsSync(file)) throw new BadAdapter(`There is no adapter at ${file}.`);
  const exported = await defaultExportOf(file, (sentence) => new BadAdapter(sentence));
  const adapter = exported as Partial<PlugIn> | undefined;
  if (typeof adapter?.open !== 'function' || typeof adapter.scheme !== 'string')
    throw new BadAdapter(
      `${file} is not an adapter: expected \`${example}\` for a broker, or \`${libraryExample}\` for a library. Import the function from kafka-tck.`,
    );
  if (adapter.adapterVersion !== adapterVersion) {
    const found = `version ${adapter.adapterVersion} of the adapter interface`;
    throw new BadAdapter(`${file} was written for ${found}; this ktck has version ${adapterVersion}.`);
  }
  return watched(file, adapter as PlugIn);
}

const watched = (file: string, adapter: PlugIn): Adapter<Subject | LibrarySubject> => ({
  scheme: adapter.scheme,
  open: async (address, options) => {
    const scale = options.timeoutScale ?? 1;
    keepInheritedPasswords();
    const subject = await guarded(
      file,
      'open',
      openLimitMs * scale,
      async () => await adapter.open(address, options),
    ).catch((error: unknown) => {
      throw error instanceof AdapterError ? new SubjectUnavailable(`${error.message}.`) : error;
    });
    const failure = subjectError(subject);
    if (failure !== undefined) throw new SubjectUnavailable(`${file} did not open a subject: ${failure}.`);
    if ('operations' in subject) return { ...watchedLibrary(file, subject, scale), source: file };

    const broker = watchedBroker(file, subject, options);
    const mayHaveData = broker.capabilities.has('restart') && broker.clock === 'real';
    return mayHaveData ? withEmptyCluster(broker, options) : broker;
  },
});

/** The name and the address as outputs may show them. */
const shownNamesOf = ({ name, address }: Subject | LibrarySubject): Pick<Subject, 'name' | 'address'> => ({
  name: withoutPasswords(name),
  // An adapter in JavaScript may leave it out.
  address: address && withoutPasswords(address),
});

function watchedLibrary(file: string, subject: LibrarySubject, scale: number): LibrarySubject {
  const call: LibrarySubject['call'] = async (operation, args) =>
    await guarded(file, operation, callLimitMs * scale, async () => await subject.call(operation, args));
  const kill = async (): Promise<void> =>
    await guarded(file, 'kill', callLimitMs * scale, async () => await subject.kill!());
  return { ...subject, ...shownNamesOf(subject), call, ...(subject.kill && { kill }) };
}

/**
 * Wraps a broker, so that each operation has a time limit and a checked answer. The answers of a library are
 * checked where its cases use them.
 */
function watchedBroker(file: string, subject: Subject, { timeoutScale = 1 }: AdapterOptions): Subject {
  const call: Subject['call'] = async (operation, args) => {
    const { timeoutMs = 0, ms = 0 } = args as { readonly timeoutMs?: number; readonly ms?: number };
    const limitMs = (slow.test(operation) ? openLimitMs : callLimitMs) * timeoutScale + timeoutMs + ms;
    const answer = await guarded(file, operation, limitMs, async () => await subject.call(operation, args));
    const error = brokerAnswerError(operation, answer);
    if (error === undefined) return answer;
    throw new AdapterError(`${file} answered ${operation} in the wrong format: ${error}`);
  };
  const { openAnother } = subject;
  const unlimited: Subject = {
    ...shownNamesOf(subject),
    version: subject.version,
    capabilities: new Set(subject.capabilities.values().map(currentNameOf)),
    clock: subject.clock,
    ...optionalPartsOf(subject),
    call,
    diagnostics: () => subject.diagnostics(),
    stop: async () =>
      await guarded(file, 'stop', openLimitMs * timeoutScale, async () => await subject.stop()),
    ...(openAnother && {
      openAnother: async () =>
        watchedBroker(file, await openAnother.call(subject), { timeoutScale } as AdapterOptions),
    }),
  };
  const watchedSubject = subject.limits ? withLimits(unlimited, subject.limits) : unlimited;
  if (subject.clock === 'virtual') return watchedSubject;
  return withCheckedFaults(
    subject.outputs ? watchedSubject : withDiagnosticsAsOutput(watchedSubject),
    timeoutScale,
  );
}

/**
 * Copies the optional properties of a subject. It may be an instance of a class, whose getters and methods a
 * spread would lose.
 */
function optionalPartsOf(subject: Subject): Partial<Subject> {
  const parts = optionalProperties.map((name) => {
    const value = subject[name];
    return [name, typeof value === 'function' ? value.bind(subject) : value];
  });
  return Object.fromEntries(parts.filter(([, value]) => value !== undefined));
}

/** Waits for the adapter within a time limit, and reports what it throws as an error of the adapter. */
async function guarded<Result>(
  file: string,
  what: string,
  limitMs: number,
  work: () => Promise<Result>,
): Promise<Result> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    const sentence = `${file} did not finish ${what} within ${limitMs / 1000} s`;
    timer = setTimeout(() => reject(new AdapterError(sentence)), limitMs);
  });
  try {
    return await Promise.race([work(), late]);
  } catch (error) {
    const isKnown = error instanceof AdapterError || (error as Error)?.name === 'SubjectUnavailable';
    if (isKnown) throw error;
    throw new AdapterError(
      `${file} threw in ${what}: ${error instanceof Error ? error.message : String(error)}`,
    );
  } finally {
    clearTimeout(timer);
  }
}
