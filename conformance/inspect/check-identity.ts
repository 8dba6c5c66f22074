/**
 * Checks `meta.properties`: the cluster and node of a log directory, and its own id.
 *
 * Shape   `checkIdentity` reports everything that Kafka rejects or never writes.
 * Source  kafka@1eb7644:metadata/…/metadata/properties/MetaProperties.java#Builder,
 *         PropertiesUtils.java#loadRequiredIntProp, MetaPropertiesEnsemble.java#verify; KIP-631, KIP-858.
 */
import { capital, type Findings, type Severity, type Span } from './finding.ts';
import { javaInteger, type Property, readProperties, shown, spanOf } from './java-text.ts';
import { rootFiles } from './names.ts';
import { ruleOf } from './rules.ts';
import { type DirectoryTree, joinPath } from './source.ts';
import { isReservedDirectoryId, isUuidText } from './text-files.ts';
import { readWhole } from './whole-file.ts';

/** The ids in `meta.properties`. */
export interface Identity {
  readonly path: string;
  readonly file: string;
  readonly cluster?: Property;
  readonly node?: Property;
  readonly nodeId?: number;
  readonly directory?: Property;
  /** Version 1: the node has no ZooKeeper. */
  readonly isKraft: boolean;
}

/** Reads versions 0 and 1. A file without a version has version 0. */
export function checkIdentity(
  tree: DirectoryTree,
  findings: Findings,
  path: string,
  isThere: boolean,
): Identity | undefined {
  const file = joinPath(path, rootFiles.meta);
  if (!isThere) {
    const message = 'The file is missing: the directory was not formatted, or its broker never started';
    findings.add(ruleOf.identity, 'note', file, message);
    return undefined;
  }
  const bytes = readWhole({ tree, findings }, ruleOf.identity, file, 'smallFileBytes');
  if (bytes === undefined) return undefined;
  const { properties, flaws } = readProperties(bytes);
  const wrong = (message: string, place: Span | undefined, severity: Severity = 'error'): void =>
    findings.add(ruleOf.identity, severity, file, message, spanOf(place ?? { start: 0, end: bytes.length }));
  for (const { message, span } of flaws) wrong(capital(message), span, 'warning');
  const version = properties.get('version');
  const number = version === undefined ? 0 : Number(javaInteger(version.value.trim(), 32));
  if (number !== 0 && number !== 1) wrong('The version is neither 0 nor 1', version);
  const idKey = number === 0 ? 'broker.id' : 'node.id';
  const [cluster, directory, node] = ['cluster.id', 'directory.id', idKey].map((key) => properties.get(key));
  const nodeId = node && javaInteger(node.value, 32);
  if (!node) wrong(`${idKey} is missing`, undefined);
  else if (nodeId === undefined || nodeId < 0n)
    wrong(`${idKey} is not a number${trailingBlankHint(node)}: Apache Kafka refuses the directory`, node);
  if (number === 1 && !cluster?.value) wrong('cluster.id is missing', cluster);
  if (cluster?.value && !isUuidText(cluster.value))
    wrong(`cluster.id is not a uuid, as Kafka generates them${trailingBlankHint(cluster)}`, cluster, 'note');
  if (directory && !isUuidText(directory.value))
    wrong(
      `directory.id is not a uuid${trailingBlankHint(directory)}: Apache Kafka refuses the directory`,
      directory,
    );
  else if (directory && isReservedDirectoryId(directory.value))
    wrong('directory.id is reserved: Apache Kafka refuses to start', directory);
  const known = ['version', 'cluster.id', 'directory.id', idKey];
  for (const [key, property] of properties)
    if (!known.includes(key)) wrong(`Version ${number} has no property ${shown(key)}`, property, 'warning');
  return {
    path,
    file,
    isKraft: number === 1,
    ...(cluster && { cluster }),
    ...(node && { node }),
    ...(nodeId !== undefined && { nodeId: Number(nodeId) }),
    ...(directory && { directory }),
  };
}

/** An explanation for a value that ends in a blank, which editors do not show. */
const trailingBlankHint = (property: Property | undefined): string =>
  property !== undefined && /\s$/.test(property.value) ? ' because of trailing whitespace' : '';
