/**
 * Checks every data file of the specification, every recording, saved simulation and file of mutants against
 * its schema.
 *
 * Shape   in these folders every file is data unless it is source, text or a picture. An NDJSON file is
 *         checked line by line.
 * Errors  each fault is a sentence that names the file. A data file without a schema is one.
 */
import { existsSync, globSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join, matchesGlob, relative } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { Ajv2020, type ValidateFunction } from 'ajv/dist/2020.js';
import { schemaId } from './schema-file.ts';

const folders = [
  'spec',
  'docs/generated/recordings',
  'tests/replication/regressions',
  'conformance/mutants/source',
];
const notData = /\.(ts|md|svg|xsd)$|\.schema\.json$|^spec\/(package\.json|LICENSE|NOTICE)$/;

/**
 * Files, and `schema` or `schema#definition`. `*` as the definition is the name of the file. The first
 * pattern that matches counts.
 */
const schemas: readonly (readonly [files: string, schema: string])[] = [
  ['spec/protocol/messages/*.json', 'message'],
  ['spec/protocol/api-versions/*.json', 'table#api-versions'],
  ['spec/protocol/configs-*.json', 'table#configs'],
  ['spec/{protocol/*,features,requirements,requirements/lock,vectors/evidence}.json', 'table#*'],
  ['spec/challenges.json', 'challenge'],
  ['spec/known-faults.json', 'known-fault'],
  ['spec/fixtures/client-requests.json', 'client-requests'],
  ['spec/fixtures/wire/*.ndjson.gz', 'wire-fixture'],
  ['spec/fixtures/batches/*.ndjson.gz', 'batch-fixture'],
  ['spec/fixtures/batches/*.json', 'vector#*'],
  ['spec/fixtures/data-dirs/*.json', 'data-dir-fixture'],
  ['spec/vectors/{hashes,index,offsets}/*.json', 'vector#*'],
  ['spec/vectors/zookeeper/frames.json', 'vector#zookeeper-frames'],
  ['spec/vectors/zookeeper/*.json', 'vector#zookeeper-sessions'],
  ['spec/vectors/storage/compaction-drawn.json', 'storage-vector#compaction'],
  ['spec/vectors/storage/*.json', 'storage-vector#*'],
  ['spec/vectors/decisions/*.json', 'decision-vector'],
  ['spec/vectors/library.ndjson', 'library-example'],
  ['spec/runner-checks/*/*.json', 'library-example#runner-check'],
  ['docs/generated/recordings/**/*.json', 'recording'],
  ['tests/replication/regressions/*.json', 'simulation'],
  ['conformance/mutants/source/*/*.json', 'mutants'],
];

/** All schemas of spec/schemas. Each is compiled when it is first used. */
function loadSchemas(root: string): Ajv2020 {
  // Each validator runs only a few times, so optimising it would cost more than it saves.
  const ajv = new Ajv2020({
    strict: true,
    strictRequired: false,
    validateSchema: false,
    inlineRefs: false,
    code: { optimize: false },
  });
  const folder = join(root, 'spec/schemas');
  for (const file of readdirSync(folder).filter((name) => name.endsWith('.schema.json')))
    ajv.addSchema(JSON.parse(readFileSync(join(folder, file), 'utf8')) as object);
  return ajv;
}

function dataFiles(root: string): string[] {
  const entries = globSync(
    folders.map((folder) => `${folder}/**`),
    {
      cwd: root,
      withFileTypes: true,
      exclude: ({ name }) => name === 'generator' || name === 'node_modules',
    },
  );
  const paths = entries
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(root, join(parentPath, name)));
  return paths.filter((path) => !notData.test(path)).sort();
}

function validatorOf(ajv: Ajv2020, path: string): ValidateFunction | undefined {
  const [name, definition] = schemas.find(([files]) => matchesGlob(path, files))?.[1].split('#') ?? [];
  if (name === undefined) return undefined;
  const pointer =
    definition === undefined ? '' : `#/$defs/${definition.replace('*', basename(path, '.json'))}`;
  return ajv.getSchema(`${schemaId(name)}${pointer}`);
}

/** The JSON texts of a file, each with the place that a message names. */
function textsOf(root: string, path: string): (readonly [where: string, text: string])[] {
  const stored = readFileSync(join(root, path));
  const text = (path.endsWith('.gz') ? gunzipSync(stored) : stored).toString('utf8');
  if (!path.includes('.ndjson')) return [[path, text]];
  return text
    .trimEnd()
    .split('\n')
    .map((line, index) => [`${path}:${index + 1}`, line]);
}

function faultOfText(validate: ValidateFunction, text: string): string | undefined {
  try {
    if (validate(JSON.parse(text))) return undefined;
  } catch (error) {
    return (error as Error).message;
  }
  // The error of the alternative that has matched furthest says most.
  const { instancePath, message, params } = validate.errors!.reduce((a, b) =>
    b.instancePath.length > a.instancePath.length ? b : a,
  );
  const extra = params.additionalProperty === undefined ? '' : ` (${params.additionalProperty})`;
  return `${instancePath || 'the value'} ${message}${extra}`;
}

/** The first fault of the file, or `undefined`. */
function faultOfFile(ajv: Ajv2020, root: string, path: string): string | undefined {
  // An archive of a data directory is described by the JSON file beside it.
  if (path.endsWith('.tar.gz') && existsSync(join(root, path.replace(/tar\.gz$/, 'json')))) return undefined;
  const validate = validatorOf(ajv, path);
  if (validate === undefined)
    return `${path} has no schema: add one to spec/schemas, and name it in tools/schemas/data-files.ts`;
  for (const [where, text] of textsOf(root, path)) {
    const fault = faultOfText(validate, text);
    if (fault !== undefined) return `${where}: ${fault}`;
  }
  return undefined;
}

export function faultsOfDataFiles(root: string, only?: readonly string[]): string[] {
  const ajv = loadSchemas(root);
  return dataFiles(root)
    .filter((path) => only?.includes(path) ?? true)
    .flatMap((path) => faultOfFile(ajv, root, path) ?? []);
}
