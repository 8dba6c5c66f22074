/**
 * The release lines of Apache Kafka, so that a mistyped release is refused before anything starts.
 *
 * Shape   a release is one to four numbers: 4, 3.9, 4.3.1 or 0.11.0.0. The patch level is not looked at.
 * Errors  a sentence for a release that is not known, `undefined` for one that is.
 * Source  the release notes of Apache Kafka.
 */
import { kafkaReleases, newestRelease } from '../../spec/protocol/releases.ts';

/**
 * The first and the last minor version of each major version, which is the index: 0.7 to 0.11, 1.0 to 1.1,
 * and so on.
 */
const minorVersions: readonly (readonly [first: number, last: number])[] = [
  [7, 11],
  [0, 1],
  [0, 8],
  [0, 9],
  [0, Number(kafkaReleases.at(-1)!.name.split('.')[1])],
];

/** Says why this is not a release of Kafka, and what to write instead. */
export function unknownRelease(release: string): string | undefined {
  if (!/^\d+(\.\d+){0,3}$/.test(release))
    return `"${release}" is not a release of Kafka: write it like ${newestRelease}.`;
  const [major, minor] = release.split('.').map(Number);
  const [first, last] = minorVersions[major!] ?? [1, 0];
  if (minor === undefined ? first <= last : minor >= first && minor <= last) return undefined;
  const newest = `${minorVersions.length - 1}.${minorVersions.at(-1)![1]}`;
  return `Kafka ${release} is not a known release: give one from 0.7 to ${newest}, such as ${newestRelease}.`;
}

/** Says why this is no value for `--derived-from` or `derivedFrom`, and what to write instead. */
export function derivationError(value: string): string | undefined {
  if (value === 'none') return undefined;
  if (/^\d+\.\d+\.\d+$/.test(value)) return unknownRelease(value);
  return 'Write a release with three numbers, such as 4.3.1, or none.';
}

/** Turns a value of `--derived-from` or `derivedFrom` into `knownAs` of a subject. */
export const knownAsOf = (value: string): string => (value === 'none' ? value : `apache-kafka@${value}`);
