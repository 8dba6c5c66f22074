/**
 * The releases of Apache Kafka that the kit names, with their roles and features. CONTRIBUTING.md says how to
 * add one.
 *
 * Shape   code that means a role uses the constants below. A literal release states where something was
 *         observed or recorded, and stays when a release is added.
 */

/**
 * - `specified`: this folder has its messages and settings, and the reference can act as this release.
 * - `newest`: the newest of the specified releases.
 * - `last-zookeeper`: the last release with ZooKeeper mode and with the old message formats.
 * - `measured`: `npm run test:external` tests it in each of its modes, and its verdicts are published.
 */
type Role = 'specified' | 'newest' | 'last-zookeeper' | 'measured';

interface Release {
  readonly name: string;
  readonly roles: readonly Role[];
  /** The modes in which the kit starts it. The first one is the default. */
  readonly modes: readonly ('kraft' | 'zk')[];
  /** For a specified release, the levels of `metadata.version` that it supports. */
  readonly metadataLevels?: { readonly min: number; readonly max: number };
  /** For a specified release, the levels of the other features with which the reference begins a cluster. */
  readonly firstLevels?: Readonly<Record<string, number>>;
}

/** The releases in ascending order. */
export const kafkaReleases = [
  { name: '2.8.2', roles: ['measured'], modes: ['zk'] },
  {
    name: '3.9.2',
    roles: ['specified', 'last-zookeeper', 'measured'],
    modes: ['kraft', 'zk'],
    metadataLevels: { min: 1, max: 21 },
    // This release has the other features only for tests.
    firstLevels: {},
  },
  {
    name: '4.3.1',
    roles: ['specified', 'newest', 'measured'],
    modes: ['kraft'],
    metadataLevels: { min: 7, max: 30 },
    firstLevels: { 'group.version': 1, 'transaction.version': 2 },
  },
  { name: '4.4.0', roles: ['measured'], modes: ['kraft'] },
] as const satisfies readonly Release[];

type WithRole<R extends Role, Row = (typeof kafkaReleases)[number]> = Row extends Release
  ? R extends Row['roles'][number]
    ? Row
    : never
  : never;

/** Returns the releases that have this role, in ascending order. */
export const releasesWith = <R extends Role>(role: R): WithRole<R>[] =>
  kafkaReleases.filter(({ roles }: Release) => roles.includes(role)) as WithRole<R>[];

/** A release whose messages and settings the specification has. */
export type ReleaseName = WithRole<'specified'>['name'];

/** The names of the specified releases, in ascending order. */
export const specifiedReleases: readonly ReleaseName[] = releasesWith('specified').map(({ name }) => name);

/** Subjects are tested as this release unless they name another. */
export const newestRelease = releasesWith('newest')[0]!.name;

/** Subjects in ZooKeeper mode are tested as this release unless they name another. */
export const lastZooKeeperRelease = releasesWith('last-zookeeper')[0]!.name;

/** Makes a record with one value for each specified release. */
export const byRelease = <T>(of: (release: WithRole<'specified'>) => T): Readonly<Record<ReleaseName, T>> =>
  Object.fromEntries(releasesWith('specified').map((row) => [row.name, of(row)])) as Record<ReleaseName, T>;
