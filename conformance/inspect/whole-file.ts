/** Reads a small text file of a data directory into memory, and reports a file that is too large for that. */
import type { RequirementId } from '../../spec/requirements/index.ts';
import { limits } from '../driver/limits.ts';
import type { Partition } from './partition.ts';
import { readSmall } from './source.ts';

/** Returns the content of a file. For one beyond the limit it adds a finding, and returns `undefined`. */
export function readWhole(
  { tree, findings }: Pick<Partition, 'tree' | 'findings'>,
  requirement: RequirementId,
  file: string,
  limit: 'checkpointBytes' | 'smallFileBytes',
): Uint8Array | undefined {
  const bytes = readSmall(tree, file, limits[limit].most);
  if (bytes === undefined) findings.addLimit(requirement, file, limit);
  return bytes;
}
