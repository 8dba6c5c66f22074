/**
 * Settings that subject files of earlier releases may have, and that `ktck` cannot honour. Such a file still
 * works, and each one is named.
 */
import { featureNamed, features } from '../../spec/features/index.ts';
import { didYouMean } from '../../spec/protocol/similar-name.ts';
import { unknownRelease } from './releases.ts';
import type { SubjectFile } from './subject-keys.ts';
import type { SettingFault } from './subject-settings.ts';

const withoutOperation: Readonly<Record<string, string>> = {
  flush: 'no case asks a broker to flush other than by topic settings',
  clock: 'ktck cannot set a broker\'s clock and waits in real time (see "waits")',
};

export interface CurrentFile {
  readonly file: SubjectFile;
  readonly leftOut: readonly SettingFault[];
}

/** The file without its deprecated settings. `claims.revision` is the former name of `claims.release`. */
export function withoutDeprecated(file: SubjectFile): CurrentFile {
  const leftOut: SettingFault[] = [];
  const leaveOut = (reason: string, ...place: string[]): void => void leftOut.push({ place, reason });
  const current = { ...file };
  if (file.control !== undefined) {
    current.control = file.control.filter((name) => !(name in withoutOperation));
    for (const name of file.control.filter((each) => each in withoutOperation))
      leaveOut(`${withoutOperation[name]}: delete "${name}" from control`, 'control');
  }
  if (file.claims !== undefined) {
    const { revision, features: named = [], ...stated } = file.claims;
    // Earlier releases accepted any word here. A part of the list would claim less than its author meant.
    const unknown = named.find((name) => featureNamed(name) === undefined);
    const claims = { ...stated, ...(named.length > 0 && unknown === undefined && { features: named }) };
    const isRelease = revision !== undefined && unknownRelease(revision) === undefined;
    current.claims = isRelease ? { release: revision, ...claims } : claims;
    if (revision !== undefined && revision !== current.claims.release)
      leaveOut(
        'name the release of Kafka once, as claims.release: delete claims.revision',
        'claims',
        'revision',
      );
    if (unknown !== undefined)
      leaveOut(
        `there is no feature "${unknown}"${didYouMean(
          unknown,
          features.map(({ id }) => id),
        )}: take the names in claims.features from ktck list features`,
        'claims',
        'features',
      );
  }
  return { file: current, leftOut };
}
