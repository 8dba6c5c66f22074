/**
 * `meta.properties` that is missing, damaged or from another node, and files with the names of partitions.
 * Each `Image` is one such damage to the files of a stopped broker, with the state that is required after its
 * next start. With `{}` the broker must serve all records.
 *
 * Source  kafka@1eb7644:metadata/src/main/java/org/apache/kafka/metadata/properties/MetaPropertiesEnsemble.java#verify,
 *         MetaProperties.java; kafka@1eb7644:core/src/main/scala/kafka/log/LogManager.scala#loadLogs
 */
import { readProperties } from '../../inspect/java-text.ts';
import type { ExpectedState, Image } from './image.ts';
import type { PartitionFiles } from './partition-files.ts';

const META = '../meta.properties';
const refused: ExpectedState = { start: 'refused' };
/** A valid cluster id that is not that of the subject. */
const otherClusterId = 'bPpYKYWfQcyT7KCZ4rVfPA';

type Edit = (text: string) => string;
type Id = 'RCV-010' | 'RCV-025' | 'RCV-026' | 'RCV-027';

/** Defines a corruption that edits `meta.properties`. */
const row = (requirement: Id, id: string, title: string, edit: Edit, expected: ExpectedState): Image => ({
  id,
  title: `meta.properties ${title}`,
  requirement,
  after: 'stop',
  alone: true,
  ...(expected.clusterId === undefined ? {} : { wholeCluster: true }),
  damage: async (files) => files.writeText(META, edit(normalised(await files.text(META)))),
  expected,
});

/** Returns an edit that removes the lines that match `key`. */
const without =
  (key: RegExp): Edit =>
  (text) =>
    text
      .split('\n')
      .filter((line) => !key.test(line))
      .join('\n');

/** Returns an edit that sets `directory.id`. */
const directoryId =
  (id: string): Edit =>
  (text) =>
    text.replace(/^directory\.id=.*$/m, `directory.id=${id}`);

const nodeLine = /^node\.id=(.*)$/m;

/**
 * Rewrites `meta.properties` in version 1 with one line for each property, because an earlier image may have
 * left it in another format.
 */
function normalised(text: string): string {
  const { properties } = readProperties(new TextEncoder().encode(text));
  const value = (key: string): string | undefined => properties.get(key)?.value;
  const node = Number(value('node.id') ?? value('broker.id'));
  return `version=1\nnode.id=${node}\ncluster.id=${value('cluster.id')}\ndirectory.id=${value('directory.id')}\n`;
}

/** Rewrites `meta.properties` in the format of releases before KRaft. */
const asVersion0: Edit = (text) => text.replace('version=1', 'version=0').replace('node.id', 'broker.id');

/** The broker does not start, and changes no file. */
const rejected: readonly Image[] = [
  row(
    'RCV-010',
    'another-node',
    'names another node',
    (text) => text.replace(nodeLine, 'node.id=4711'),
    refused,
  ),
  row(
    'RCV-010',
    'another-node-last',
    'names this node, and then another',
    (text) => text.replace(nodeLine, '$&\nnode.id=4711'),
    refused,
  ),
  {
    id: 'identity-missing',
    title: 'meta.properties is gone',
    requirement: 'RCV-025',
    after: 'stop',
    alone: true,
    damage: (files) => files.remove(META),
    expected: refused,
  },
  row('RCV-025', 'identity-empty', 'has no bytes', () => '', refused),
  row('RCV-025', 'identity-cut', 'ends within its first line', (text) => text.slice(0, 3), refused),
  row(
    'RCV-025',
    'identity-version',
    'has an unknown version',
    (text) => text.replace(/^version=.*$/m, 'version=7'),
    refused,
  ),
  row('RCV-025', 'identity-without-node', 'names no node', without(nodeLine), refused),
  row(
    'RCV-025',
    'identity-word-for-node',
    'has a word for the node',
    (text) => text.replace(nodeLine, 'node.id=one'),
    refused,
  ),
  row('RCV-025', 'identity-without-cluster', 'names no cluster', without(/^cluster\.id=/), refused),
  row(
    'RCV-025',
    'identity-word-for-directory',
    'has a word for the id of the directory',
    (text) => text.replace(/^directory\.id=.*$/m, 'directory.id=one'),
    refused,
  ),
  row(
    'RCV-025',
    'identity-reserved-directory',
    'has the reserved directory.id 0',
    directoryId('AAAAAAAAAAAAAAAAAAAAAA'),
    refused,
  ),
  row(
    'RCV-025',
    'identity-reserved-directory-99',
    'has the last reserved directory.id, 99',
    directoryId('AAAAAAAAAAAAAAAAAAAAYw'),
    refused,
  ),
  row(
    'RCV-025',
    'identity-reserved-directory-negative',
    'has a directory.id whose lower half is negative, which is reserved',
    directoryId('AAAAAAAAAACAAAAAAAAAAQ'),
    refused,
  ),
  row(
    'RCV-026',
    'identity-blank-behind-node',
    'has a blank behind the node.id',
    (text) => text.replace(nodeLine, '$& '),
    refused,
  ),
  row(
    'RCV-026',
    'identity-blank-behind-directory',
    'has a blank behind the directory.id',
    (text) => text.replace(/^directory\.id=.*$/m, '$& '),
    refused,
  ),
];

/** The broker starts and serves all records. */
const accepted: readonly Image[] = [
  row(
    'RCV-026',
    'identity-repeated',
    'names another node, and then this one',
    (text) => text.replace(nodeLine, 'node.id=4711\n$&'),
    {},
  ),
  row(
    'RCV-026',
    'identity-untidy',
    'has blanks, a comment and an unknown property',
    (text) => `# by hand\n\n${text.replace(nodeLine, '  node.id  : $1').trimEnd()}\ncolour=red\n`,
    {},
  ),
  row(
    'RCV-026',
    'identity-escaped',
    'has escaped letters, a continued line and a number with a sign',
    (text) => text.replace(nodeLine, 'node.\\u0069d = \\\n  +$1'),
    {},
  ),
  row('RCV-026', 'identity-version-0', 'is of version 0', asVersion0, {}),
  row(
    'RCV-027',
    'another-cluster',
    'names another cluster',
    (text) => text.replace(/^cluster\.id=.*$/m, `cluster.id=${otherClusterId}`),
    { clusterId: otherClusterId },
  ),
];

export const identities: readonly Image[] = [...rejected, ...accepted];

/** A file with the name of a partition directory is ignored, unless the partition needs that name. */
export const filesForDirectories: readonly Image[] = [
  {
    id: 'file-like-partition',
    title: 'A file has the name of a partition that does not exist',
    requirement: 'RCV-030',
    after: 'stop',
    damage: (files: PartitionFiles) => files.writeText('../nobody-0', 'no directory'),
    expected: {},
  },
  {
    id: 'file-for-partition',
    title: 'A file has replaced the directory of the partition',
    requirement: 'RCV-030',
    after: 'stop',
    damage: (files: PartitionFiles) => files.replaceDirectory(new TextEncoder().encode('no directory')),
    expected: refused,
  },
];
