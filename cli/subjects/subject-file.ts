/**
 * Reads `ktck.subject.yaml`, which describes a subject and the command that starts it. An unknown key is an
 * error with its line.
 *
 * Errors  `CommandError` 65 with file, line and reason.
 * Source  spec/schemas/subject.schema.json
 */

import { dirname, resolve } from 'node:path';
import { type Document, isMap, isScalar, isSeq, visit } from 'yaml';
import { keepPasswordsIn } from '../../conformance/driver/security/passwords.ts';
import { lastZooKeeperRelease } from '../../spec/protocol/releases.ts';
import schema from '../../spec/schemas/subject.schema.json' with { type: 'json' };
import { validatorOf } from '../io/schema-check.ts';
import { readText } from '../io/text-input.ts';
import { lineOf, parseYaml, refusalAt } from '../io/yaml-file.ts';
import { schemaError } from './schema-error.ts';
import type { SubjectFile } from './subject-keys.ts';
import { type SettingError, settingError, upstreamRelease } from './subject-settings.ts';

export const readSubjectFile = (path: string): SubjectFile =>
  parseSubjectFile(path, readText(path, 'The subject file'));

export function parseSubjectFile(path: string, text: string): SubjectFile {
  const { document, lines } = parseYaml(path, text);
  removeEmptyKeys(document);
  keepAsWritten(document);
  const file = contentOf(path, document);
  keepPasswordsIn(file);
  const validate = validatorOf<SubjectFile>(schema);
  const refusal = ({ place, reason }: SettingError): Error =>
    refusalAt(path, lineOf(document, place, lines), reason);
  if (!validate(file)) throw refusal(schemaError(validate.errors![0]!));
  const error = settingError(file);
  if (error !== undefined) throw refusal(error);
  return withResolvedDirectory(path, withDefaultRelease(file));
}

/**
 * Sets the release that a file with ZooKeeper or with a proxy claims by default. The default release has no
 * ZooKeeper mode, so that the requirements of that mode would not apply. A proxy has the release behind it.
 */
function withDefaultRelease(file: SubjectFile): SubjectFile {
  const release = file.zookeeper === undefined ? upstreamRelease(file) : lastZooKeeperRelease;
  if (release === undefined) return file;
  return { ...file, claims: { profiles: ['protocol'], release, ...file.claims } };
}

/** Resolves the directory of the remote tier relative to the subject file. */
function withResolvedDirectory(path: string, file: SubjectFile): SubjectFile {
  const { remoteTier } = file;
  if (remoteTier?.directory === undefined) return file;
  return { ...file, remoteTier: { ...remoteTier, directory: resolve(dirname(path), remoteTier.directory) } };
}

/**
 * Removes each key that has no value, or only comments below it, and each key below which all keys are empty.
 */
function removeEmptyKeys(document: Document): void {
  const isEmpty = (node: unknown): boolean =>
    isMap(node)
      ? node.items.length > 0 && node.items.every(({ value }) => isEmpty(value))
      : isScalar(node) && node.value === null && node.source === '';
  visit(document, {
    Pair(_, { key, value }) {
      // `NAME:` under `env` is more likely a forgotten value than a variable that is not wanted.
      if (String(key) === 'env' && isMap(value)) return visit.SKIP;
      return isEmpty(value) ? visit.REMOVE : undefined;
    },
  });
}

/** The places of texts that may look like numbers, alone or as the entries of a list or a map. */
const texts = [
  'version',
  'derivedFrom',
  'claims.release',
  'launch.argv',
  'launch.env',
  'commands.env',
  'zookeeper.argv',
  'zookeeper.env',
  'remoteTier.topicConfig',
];

/** Reads `3.9` and `4.0` as the texts that were written. */
function keepAsWritten(document: Document): void {
  const services = document.get('services');
  const names = isMap(services) ? services.items.map(({ key }) => String(key)) : [];
  for (const place of [
    ...texts,
    ...names.flatMap((name) => [`services.${name}.argv`, `services.${name}.env`]),
  ]) {
    const found = document.getIn(place.split('.'), true);
    const nodes = isMap(found) ? found.items.map(({ value }) => value) : isSeq(found) ? found.items : [found];
    for (const node of nodes) if (isScalar(node) && node.value !== null) node.value = node.source;
  }
}

/** Converts the YAML document into data, and reports an alias that names nothing or too much. */
function contentOf(path: string, document: Document): unknown {
  try {
    return document.toJS();
  } catch (error) {
    throw refusalAt(path, 1, (error as Error).message);
  }
}
