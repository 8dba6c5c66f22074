/**
 * Generates docs/generated/adapter-operations.md and the schema of the lines of `stdio:`, from the
 * definitions of the operations.
 *
 * Shape   the descriptions of a broker's operations are the comments in
 *         conformance/driver/subject/operations.ts.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { referenceLibrary } from '../adapters/reference-library/reference-library.ts';
import { withoutStateFields } from '../conformance/driver/library/fields.ts';
import { libraryMeanings } from '../conformance/driver/library/meanings.ts';
import {
  hello,
  type LibraryOperationName,
  libraryOperations,
  libraryProtocol,
} from '../conformance/driver/library/operations.ts';
import { bytes, inSchemaOrder, int64 } from '../conformance/driver/library/shapes.ts';
import { freedomsOf } from '../conformance/other-subjects/library-cases/decision-fields.ts';
import {
  type Example,
  exampleRequests,
  logExamples,
} from '../conformance/other-subjects/library-cases/example-requests.ts';
import { libraryCases } from '../conformance/other-subjects/library-cases/library-cases.ts';
import { recordedExamples } from '../conformance/other-subjects/library-cases/recorded-examples.ts';
import { jsonLines } from '../conformance/wire/json-lines.ts';
import { requirements } from '../spec/requirements/index.ts';
import { fieldTable, sampleOf } from './operations/field-table.ts';
import { brokerMeanings, brokerValues, directoryValues } from './operations/meanings.ts';

type Schema = Readonly<Record<string, unknown>>;

const block = (language: string, text: string): string => `\`\`\`${language}\n${text}\n\`\`\``;

/** Schemas that almost every operation uses, written once. */
const common: Readonly<Record<string, Schema>> = { int64: int64.schema, bytes: bytes.schema };

/** The schema with references to the common ones. */
function shortened(schema: unknown): unknown {
  const name = Object.keys(common).find((each) => common[each] === schema);
  if (name !== undefined) return { $ref: `#/$defs/${name}` };
  if (Array.isArray(schema)) return schema.map(shortened);
  if (typeof schema !== 'object' || schema === null) return schema;
  return Object.fromEntries(Object.entries(schema).map(([key, inner]) => [key, shortened(inner)]));
}

const flowed = (text: string): string => text.replace(/\s+/g, ' ').trim();

const exampleText = (request: object, answer: object): string =>
  block('text', `→ ${JSON.stringify(request)}\n← ${JSON.stringify(answer)}`);

interface Described {
  readonly does: string;
  readonly args: { readonly schema: Schema };
  readonly ok: { readonly schema: Schema };
}

function librarySection(name: string, { does, args, ok }: Described, example: Example | undefined): string {
  if (example?.ok === undefined)
    throw new Error(
      `Add an example of ${name} to conformance/other-subjects/library-cases/example-requests.ts.`,
    );
  const users = libraryCases.filter(({ operations, anyOperations = [] }) =>
    [...operations, ...anyOperations].includes(name as LibraryOperationName),
  );
  const used = users.length === 0 ? [] : [`Cases: ${users.map(({ id }) => `\`${id}\``).join(', ')}.`];
  const free = freedomsOf(name).map((why) => `- ${why}`);
  return [
    `### ${name}`,
    does,
    ...fieldTable(name, 'args', args.schema, libraryMeanings),
    ...fieldTable(name, 'ok', withoutStateFields(ok.schema), libraryMeanings),
    ...(free.length > 0 ? ['More than one answer is allowed here:', free.join('\n')] : []),
    exampleText(
      { id: 7, operation: name, args: inSchemaOrder(args.schema, example.args) },
      { id: 7, ok: example.ok },
    ),
    ...used,
  ].join('\n\n');
}

interface BrokerOperation {
  readonly properties: { readonly op: { readonly const: string }; readonly args: Schema };
}

interface AnswerSchema {
  readonly $defs: Readonly<
    Record<string, { readonly anyOf?: readonly { readonly properties?: { ok?: Schema } }[] }>
  >;
}

function brokerSections(root: string): string[] {
  const read = (path: string): string => readFileSync(join(root, path), 'utf8');
  const requests = JSON.parse(read('spec/schemas/operation.schema.json')) as { oneOf: BrokerOperation[] };
  const answerText = read('spec/schemas/answer.schema.json');
  const { address } = (JSON.parse(answerText) as AnswerSchema).$defs;
  const answers = JSON.parse(answerText, (_, part) =>
    part?.$ref === '#/$defs/address' ? address : part,
  ) as AnswerSchema;
  const source = read('conformance/driver/subject/operations.ts');
  const comments = new Map(
    [...source.matchAll(/\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\s*'(\w+\.\w+)':/g)].map(([, text, name]) => [
      name!,
      flowed(text!.replace(/^\s*\* ?/gm, '')),
    ]),
  );
  return requests.oneOf.map(({ properties: { op, args } }) => {
    const name = op.const;
    const ok = answers.$defs[name]?.anyOf?.[0]?.properties?.ok ?? {};
    const values = { ...brokerValues, ...(name === 'disk.list' && directoryValues) };
    const does = comments.get(name);
    return [
      `### ${name}`,
      ...(does ? [does] : []),
      ...fieldTable(name, 'args', args, brokerMeanings),
      ...fieldTable(name, 'ok', ok, brokerMeanings),
      exampleText({ op: name, args: sampleOf(args, values) }, { ok: sampleOf(ok, values) }),
    ].join('\n\n');
  });
}

const introduction = `# Operations of an adapter

An adapter connects \`ktck\` with a subject. It performs the operations that the subject has; cases that need others are not applicable.
int64 values are decimal strings, because a JSON number cannot hold all of them. Bytes are base64.

| subject | adapter |
|---|---|
| a codec, an index, a log or a controller in any language | [\`stdio:COMMAND\`](#operations-on-a-library) |
| the same as a JavaScript module | a file with \`defineLibrary\`, for \`--adapter FILE\` |
| a broker that \`tcp:\` and \`exec:\` cannot start or reach | a file with \`defineAdapter\`, for \`--adapter FILE\`, and the [operations on a broker](#operations-on-a-broker) |

\`examples/\` has a complete adapter for each language.

## Operations on a library

A \`stdio:\` command reads one line of JSON for each operation from standard input, and writes one line with the answer to standard output. The
requests have no blanks outside strings, and their fields are in the order of the tables. Standard error is free for other output, and
becomes part of the report of a failure.

| answer | when |
|---|---|
| \`{"id":7,"ok":{…}}\` | the operation succeeded |
| \`{"id":7,"error":{"code":"CORRUPT","message":"…"}}\` | the library rejects its input |
| \`{"id":7,"unsupported":{"feature":"zstd","reason":"…"}}\` | the library does not have this part; the example is skipped |

\`id\` is that of the request. The command ends when its standard input closes. It may be killed at any time; a new one then continues. A command
that ends by itself, does not answer within 10 s, or answers in another form is reported as \`harness-fault\`: it does not count against
the library.

In the tables, \`a[].b\` is the field \`b\` of each entry of the list \`a\`. \`spec/schemas/library-line.schema.json\` has the JSON Schemas.`;

const largeNumbers = `## Large numbers

After an example has passed, \`ktck\` repeats it with other offsets, epochs, ids and timestamps, also inside its record batches. Neighbouring numbers then lie on both sides of a power of ten, of 2³¹ and of 2³²
(2¹⁵ and 2¹⁶ for an int32, 2⁷ and 2⁸ for an int16). Ids and epochs also begin at 0, timestamps near it, and an int64 also lies above 2⁶². If only such an example fails, look for a number that is compared as text or stored in a narrower type.

A library that counts with JavaScript numbers can return \`unsupported\` above 2⁵³, as the reference does.

An adapter may rely on a log that begins at offset 0, or on the brokers 1 to 3. \`ktck\` therefore probes the following operations with numbers from 100 first. If the probe fails,
the run goes on without these large numbers, and the report says so. The last column skips the probe, so that every wrong answer counts. Name a feature in the list \`features\` of \`defineLibrary\`, or of the answer to \`hello\`.

| large numbers | the probe passes if your adapter | to skip the probe |
|---|---|---|
| offsets in \`log.open\`, \`log.append\`, \`log.read\` and \`log.truncate\` | stores plain batches in a file, and opens a directory that has only such a file from \`ktck\`. The first batch has the log start offset, which also replaces 20 zeros in the file's name | offer \`log.restartAt\` |
| offsets in \`leader.replicate\`, \`follower.applyFetch\` and \`follower.receiveFetch\` | answers the vectors for a log that begins at \`config.epochs[0].startOffset\`, and does not slow down or throw as that offset rises | name \`any-log-start\` |
| broker ids in \`broker.leaderAndIsr\` | treats every broker in the request as alive | name \`any-broker-id\` |

Offsets above 2⁵³ are probed separately, and are left out if only they fail.

\`log/every-offset-timestamps\` appends batches with timestamps, producer ids and producer epochs of every magnitude. It leaves out those that your log refuses, such as timestamps in the future.`;

/** The reference answers the requests for which no case names an answer. */
async function answeredExamples(): Promise<Record<string, Example>> {
  const options = { seed: 1, allowRemote: [], workDirectory: '', progress: () => undefined };
  const reference = await referenceLibrary.open('builtin:library', options);
  const examples = { ...logExamples };
  for (const [operation, { args, ok }] of await exampleRequests(libraryCases))
    examples[operation] = { args, ...(ok ? { ok } : await reference.call(operation, args as never)) };
  return examples;
}

/** The page. */
export async function operationsPage(root: string): Promise<string> {
  const examples = await answeredExamples();
  const greeting = {
    args: { protocol: libraryProtocol },
    ok: { protocol: libraryProtocol, name: 'my-index', version: '0.1.0', operations: ['offsetIndex.lookup'] },
  };
  const library = Object.entries(libraryOperations).map(([name, described]) =>
    librarySection(name, described, examples[name]),
  );
  const broker = `## Operations on a broker

\`Operations\` in the package \`kafka-tck\` has their types. An answer is \`{ ok }\`, \`{ error: { code, definite, message } }\` or
\`{ unsupported: { feature, reason } }\`. \`socketOperations\` implements \`wire.*\` and \`time.*\`.`;
  const sections = [
    introduction,
    librarySection('hello', hello, greeting),
    ...library,
    largeNumbers,
    broker,
    ...brokerSections(root),
  ];
  return `${sections.join('\n\n')}\n`;
}

/** The schema of a request line, and below \`$defs\` the answer to each operation. */
export function libraryLineSchema(): string {
  const all: [string, Described][] = [['hello', hello], ...Object.entries(libraryOperations)];
  const request = ([operation, { args }]: [string, Described]): Schema => ({
    type: 'object',
    properties: { id: { type: 'integer' }, operation: { const: operation }, args: args.schema },
    required: ['id', 'operation', 'args'],
    additionalProperties: false,
  });
  const schema = {
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    $id: 'kafka-tck:/schemas/library-line.schema.json',
    title: 'Library line',
    description: 'A request to a stdio: command. $defs has the "ok" of each answer, by operation.',
    oneOf: shortened(all.map(request)),
    $defs: { ...common, ...Object.fromEntries(all.map(([name, { ok }]) => [name, shortened(ok.schema)])) },
  };
  return jsonLines(schema, 2);
}

/** The examples of cases for libraries, one on each line. */
export async function libraryExamples(): Promise<string> {
  const examples = await recordedExamples(libraryCases);
  return examples.map((example) => `${JSON.stringify(example)}\n`).join('');
}

/** The requirements for programs in other languages. */
export const requirementsJson = (): string =>
  jsonLines(
    JSON.parse(
      JSON.stringify(requirements, (key, value) => (key === 'text' ? flowed(value as string) : value)),
    ),
    1,
  );
