import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { cached, runTool } from '../../cli/real-clients/tool-cache.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';

/** The folder with the programs of this package. */
export function fromCondaForge(name: string): string {
  const folder = cached(name, [], (into) => {
    if (spawnSync('micromamba', ['--version']).status !== 0)
      throw new SubjectUnavailable(`There is no micromamba, which installs ${name} from conda-forge.`);
    runTool('micromamba', ['create', '-y', '-q', '-p', join(into, 'env'), '-c', 'conda-forge', name], into);
  });
  return join(folder, 'env/bin');
}
