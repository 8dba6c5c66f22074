/**
 * The products of the external tests: those with an adapter of their own, and each folder of
 * `tests/products`, whose subject file says how the product starts.
 *
 * Errors  a product without its tools is `SubjectUnavailable` when it is opened.
 */
import { globSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import type { RunRequest } from '../../cli/run/run-subject.ts';
import { adapterOfFile } from '../../cli/subjects/file-adapter.ts';
import { fileScheme } from '../../cli/subjects/file-scheme.ts';
import { readSubjectFile } from '../../cli/subjects/subject-file.ts';
import { adapterFor } from '../../cli/subjects/subjects.ts';
import type { Adapter } from '../../conformance/driver/subject/subject.ts';
import { newestRelease, releasesWith } from '../../spec/protocol/releases.ts';

/** How a run reaches the product. */
export type Connection = Pick<RunRequest, 'address' | 'name' | 'version' | 'profiles' | 'release'> & {
  readonly adapter: Adapter;
};

export interface ExternalSubject {
  /** Its address, or the name of its folder. */
  readonly name: string;
  /** The name of its verdict file, without `.json`. */
  readonly file: string;
  /** Other products may fail, but only as committed. */
  readonly mayFail: boolean;
  readonly isQuick?: boolean;
  connect(): Promise<Connection>;
}

const known = (name: string, file: string, more: Partial<ExternalSubject> = {}): ExternalSubject => ({
  name,
  file,
  mayFail: false,
  connect: async () => ({ address: name, adapter: await adapterFor(name) }),
  ...more,
});

/** Each measured release in each of its modes. The newest specified release is the first. */
function apacheSubjects(): ExternalSubject[] {
  const subjects = releasesWith('measured')
    .reverse()
    .flatMap(({ name, modes }) => [
      known(`apache-kafka@${name}`, `apache-kafka-${name}`, { isQuick: name === newestRelease }),
      ...(modes[1] === 'zk' ? [known(`apache-kafka@${name}?mode=zk`, `apache-kafka-${name}-zookeeper`)] : []),
    ]);
  return [...subjects.filter(({ isQuick }) => isQuick), ...subjects.filter(({ isQuick }) => !isQuick)];
}

/** All of them, Apache Kafka first. */
export const externalSubjects = (root: string): readonly ExternalSubject[] => [
  ...apacheSubjects(),
  known('librdkafka-mock', 'librdkafka-mock', { mayFail: true }),
  known('builtin:reference', 'reference'),
  known('builtin:reference?mode=zk', 'reference-zookeeper'),
  ...globSync('tests/products/*/ktck.subject.yaml', { cwd: root })
    .sort()
    .map((path) => productIn(join(root, path))),
];

function productIn(path: string): ExternalSubject {
  const name = basename(dirname(path));
  return {
    name,
    file: name,
    mayFail: !name.startsWith('apache-kafka'),
    connect: async () => {
      const file = readSubjectFile(path);
      const address = `${fileScheme}${relative(process.cwd(), path)}`;
      return {
        address,
        adapter: adapterOfFile(address),
        name: file.name,
        version: file.version,
        ...file.claims,
      };
    },
  };
}
