/**
 * Parses the address of a subject, such as `tcp:HOST:PORT` or `exec:COMMAND`, and loads the adapter for it.
 *
 * Shape   `addressForms` lists them.
 * Errors  `CommandError` 64 for an unknown or malformed address, before anything is started. Adapters are
 *         loaded when they are needed.
 */

import { parseApacheAddress } from '../../adapters/apache-kafka/address.ts';
import { tcpAddressError } from '../../adapters/tcp/tcp-address.ts';
import type { LibrarySubject } from '../../conformance/driver/library/subject.ts';
import type { Adapter, Subject } from '../../conformance/driver/subject/subject.ts';
import type { OpenReference } from '../../conformance/runner/execution/unusable-answers.ts';
import { didYouMean } from '../../spec/protocol/similar-name.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { isClientAddress } from './client-address.ts';
import { fileScheme } from './file-scheme.ts';
import { unknownRelease } from './releases.ts';

/** The forms of an address, each with what it means. */
const addressForms: Readonly<Record<string, string>> = {
  'tcp:<host>:<port>': 'a running broker, or a bootstrap list with commas',
  'exec:<command>': 'a broker that ktck starts, for example exec:./my-broker',
  'file:<path>': 'a broker or cluster that its subject file starts',
  'stdio:<command>': 'a codec, log or controller in any language, without a broker',
  'client:<command>': 'a client library in any language, against the reference',
  'dir:<path>': 'a data directory, without a broker',
  'builtin:reference':
    'the reference broker, in a simulator; ?mode=zk adds ZooKeeper, ?controllers=3 that many controllers, ?brokers=3 that many brokers',
  'builtin:library': 'the mechanisms of the reference as a library, without a broker',
  'reference-process': 'the same as processes with sockets and files; with ?mode=zk or ?controllers=3',
  'apache-kafka@<release>':
    'Apache Kafka; needs JDK 17 and Maven. ?mode=zk adds ZooKeeper, ?controllers=3 that many controllers',
  'librdkafka-mock': "librdkafka's mock cluster; needs its headers and a C compiler",
  'builtin:mutant/<id>': 'the reference with one bug',
  'builtin:limited/<name>':
    'the reference with limitations, by their names or a seed; with ?brokers=3 or ?sockets',
  'builtin:self/<name>': 'a faulty broker that tests ktck',
};

/** The forms of an address for the help, one in each line. */
export const addressHelp: string = Object.entries(addressForms)
  .map(([form, meaning]) => `  ${form.padEnd(24)}${meaning}`)
  .join('\n');

const loaders: readonly [RegExp, () => Promise<Adapter>][] = [
  [
    /^builtin:reference(\?(mode=zk|controllers=[1-9]|brokers=[1-9]))?$/,
    async () => (await import('../../adapters/reference/reference-adapter.ts')).referenceAdapter,
  ],
  [
    /^builtin:mutant\//,
    async () => (await import('../../adapters/reference/mutant-adapter.ts')).mutantAdapter,
  ],
  [
    /^builtin:limited\/[^?]+(\?(brokers=[1-9](&sockets)?|sockets(&brokers=[1-9])?))?$/,
    async () => (await import('../../adapters/reference/limited-adapter.ts')).limitedAdapter,
  ],
  [
    /^builtin:self\//,
    async () => (await import('../../adapters/reference/limited-adapter.ts')).selfTestAdapter,
  ],
  [/^tcp:/, async () => (await import('../../adapters/tcp/tcp-adapter.ts')).tcpAdapter],
  [/^exec:/, async () => (await import('../../adapters/exec/exec-adapter.ts')).execAdapter()],
  [
    /^apache-kafka@/,
    async () => (await import('../../adapters/apache-kafka/apache-kafka-adapter.ts')).apacheKafkaAdapter,
  ],
  [
    /^librdkafka-mock$/,
    async () =>
      (await import('../../adapters/librdkafka-mock/librdkafka-mock-adapter.ts')).librdkafkaMockAdapter,
  ],
  [
    /^reference-process(\?(mode=zk|controllers=[1-9]))?$/,
    async () =>
      (await import('../../adapters/reference/reference-process-adapter.ts')).referenceProcessAdapter,
  ],
];

/**
 * Returns a function that opens the reference. If a case throws, the runner repeats it there, to tell a bug
 * of the case from a wrong response. On the reference itself a case must not throw at all.
 */
export const referenceFor = (address: string): OpenReference | undefined =>
  /^(builtin:reference|reference-process)/.test(address)
    ? undefined
    : async (claims) =>
        await (await import('../../adapters/reference/reference-adapter.ts')).openSimulated(claims);

/** A broker, or a library that is tested without one. */
export type AnySubject = Subject | LibrarySubject;

export const isLibraryAddress = (address: string): boolean =>
  address.startsWith('stdio:') || address === 'builtin:library';

/** Loads the adapter for the address of a broker, and refuses any other address. */
export async function adapterFor(address: string): Promise<Adapter> {
  if (address.startsWith(fileScheme)) return await (await import('./file-adapter.ts')).adapterOfFile(address);
  if (address.startsWith('dir:') || isLibraryAddress(address) || isClientAddress(address))
    throw new CommandError(exitCodes.usage, `${address} is not a broker, and this command needs one.`);
  const error = addressError(address);
  if (error !== undefined) throw new CommandError(exitCodes.usage, error);
  return await loaders.find(([form]) => form.test(address))![1]();
}

/** Loads the adapter for the address of a broker or of a library. */
export async function anyAdapterFor(address: string): Promise<Adapter<AnySubject>> {
  if (address === 'builtin:library')
    return (await import('../../adapters/reference-library/reference-library.ts')).referenceLibrary;
  if (!address.startsWith('stdio:')) return await adapterFor(address);
  if (address.slice('stdio:'.length).trim() === '')
    throw new CommandError(
      exitCodes.usage,
      "The command is missing: write it like 'stdio:python3 adapter.py'.",
    );
  return (await import('../../adapters/stdio/stdio-adapter.ts')).stdioAdapter;
}

const commandExamples: Readonly<Record<string, string>> = {
  'exec:': "'exec:./my-broker --listen $KTCK_LISTEN'",
  'stdio:': "'stdio:python3 adapter.py'",
};

/** Says why an address cannot be used, as far as its text shows it. */
function addressError(address: string): string | undefined {
  if (address.startsWith('tcp:')) return tcpAddressError(address);
  if (/^(exec|stdio):\s*$/.test(address))
    return `"${address}" lacks the command: write it like ${commandExamples[address.trim()]}.`;
  if (address.startsWith('stdio:')) return undefined;
  if (address.startsWith('apache-kafka@')) {
    const parsed = parseApacheAddress(address);
    return typeof parsed === 'string' ? parsed : unknownRelease(parsed.release);
  }
  if (loaders.some(([form]) => form.test(address))) return undefined;
  if (/^[^:/]+:\d+$/.test(address)) return tcpAddressError(address);
  if (/\.ya?ml$/.test(address))
    return `"${address}" is not a subject address: for a subject file write file:${address}.`;
  const forms = Object.keys(addressForms);
  const [subject = '', query] = address.split('?');
  if (query !== undefined && /^(builtin:reference|reference-process)$/.test(subject)) {
    const options = ['mode=zk', 'controllers=3', 'brokers=3'].filter((one) =>
      loaders.some(([form]) => form.test(`${subject}?${one}`)),
    );
    return `${subject} has no option ${query}${didYouMean(query, options)}: it takes one option such as ${options.join(', ')}, with a number up to 9.`;
  }
  const beginning = (text: string): string => /^(builtin:)?[^:@?]*/.exec(text)![0];
  const hint = forms.map(beginning).includes(beginning(address))
    ? ''
    : didYouMean(beginning(address), forms.map(beginning));
  return `"${address}" is not a subject address${hint}: use one of ${forms.join(', ')}.`;
}
