/**
 * Generates the schemas of files with operations on a library, from the definitions of the operations, and
 * that of recordings.
 */
import { decisionOperations } from '../../conformance/driver/library/decisions.ts';
import { meaningOfField } from '../../conformance/driver/library/fields.ts';
import { libraryMeanings } from '../../conformance/driver/library/meanings.ts';
import { libraryOperations } from '../../conformance/driver/library/operations.ts';
import { int64, list, oneOf, type Shape, text, tree } from '../../conformance/driver/library/shapes.ts';
import {
  fields,
  having,
  matching,
  reference,
  release,
  requirementId,
  type Schema,
  schemaFile,
  some,
  when,
  withDescriptions,
} from './schema-file.ts';
import { describedVector } from './vector-meanings.ts';

const anything: Shape<unknown> = { schema: {} };

/** The objects that only group fields, and have no entry in `libraryMeanings`. */
const groupMeanings: Readonly<Record<string, string>> = {
  config: 'The values that the decision reads, but does not change.',
  'args.state': 'The state before the decision.',
  'ok.state': 'The state after the decision.',
  input: 'The request or event.',
  response: 'The response to the input.',
  partition: 'The state of the partition.',
  segment: 'The active segment.',
  batch: 'The batch that is to be appended.',
};

/** Describes the fields of the arguments or of the answer of an operation. */
const describedSide = (operation: string, side: 'args' | 'ok', shape: Shape<unknown>): Shape<unknown> =>
  withDescriptions(shape, (path, { properties }) =>
    meaningOfField(operation, side, path, properties ? groupMeanings : libraryMeanings),
  );

export function decisionVectorSchema(): [path: string, text: string] {
  const row = fields(
    {
      title: text,
      operation: oneOf(...Object.keys(decisionOperations)),
      config: tree,
      state: tree,
      input: anything,
      expected: tree,
      checks: some(
        fields(
          { requirement: requirementId, path: matching('^/(state|response)(/[A-Za-z0-9]+)*$') },
          { above: int64 },
        ),
      ),
      confirmedBy: fields({ release, classes: some(text) }),
    },
    { knownBug: text },
  );
  const operations = Object.entries(decisionOperations);
  const ofOperations = operations.map(([name, { args, ok }]) => {
    const properties = {
      ...(describedSide(name, 'args', args).schema.properties as Schema),
      expected: { description: 'The result of Apache Kafka.', ...describedSide(name, 'ok', ok).schema },
    };
    return [name, { schema: { type: 'object', properties } }] as const;
  });
  const allOf = operations.map(([operation]) => when({ operation }, { $ref: `#/$defs/${operation}` }));
  const head = {
    title: 'Decisions',
    description: 'A file of spec/vectors/decisions. $defs has the fields of each operation.',
  };
  const root = fields({ note: text, rows: some(reference('#/$defs/row')) });
  return schemaFile('decision-vector', head, describedVector('decisions', root).schema, {
    row: { schema: { ...describedVector('decisions', row).schema, allOf } },
    ...Object.fromEntries(ofOperations),
  });
}

export function libraryExampleSchema(): [path: string, text: string] {
  const operations = Object.entries(libraryOperations).filter(
    ([name]) => !Object.hasOwn(decisionOperations, name),
  );
  const example = fields(
    {
      case: text,
      requirement: requirementId,
      operation: oneOf(...operations.map(([name]) => name)),
      args: tree,
    },
    { ok: tree, error: { schema: { const: true } } },
  );
  const root = {
    ...describedVector('library', example).schema,
    oneOf: [{ required: ['ok'] }, { required: ['error'] }],
    allOf: operations.map(([operation, { args, ok }]) =>
      when(
        { operation },
        having({ args: describedSide(operation, 'args', args), ok: describedSide(operation, 'ok', ok) }),
      ),
    ),
  };
  const head = {
    title: 'Library example',
    description: 'A line of spec/vectors/library.ndjson. $defs/runner-check is a file of spec/runner-checks.',
  };
  return schemaFile('library-example', head, root, {
    'runner-check': describedVector(
      'runner-check',
      fields({ why: text, example: reference('#'), line: text }),
    ),
  });
}

export function recordingSchema(): [path: string, text: string] {
  const node = matching('^(broker [0-9]+|brokers|controller|ZooKeeper)$');
  const step = fields({
    step: text,
    events: list(fields({ from: node, to: node, what: text })),
    notes: list(text),
  });
  const steps = some(reference('#/$defs/step'));
  const root = fields(
    { title: text, apache: steps, reference: steps },
    { commit: matching('^[0-9a-f]{7,40}') },
  );
  const head = {
    title: 'Recording',
    description:
      'A file of docs/generated/recordings: what the nodes of Apache Kafka and of the reference say to each other in each step of a scenario.',
  };
  return schemaFile('recording', head, root.schema, { step });
}
