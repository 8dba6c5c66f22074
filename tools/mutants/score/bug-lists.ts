/** The bugs that were written without a case, by the names that `--bugs` takes. */
import { fileOfBug, readBugs } from '../../../conformance/mutants/source/catalogue.ts';
import { type Bug, type Cluster, clusters } from '../../../conformance/mutants/source/format.ts';
import { changesOf, replaceOnce } from '../../../conformance/mutants/source/replace-when-loaded.ts';
import { anchorOf } from '../../../conformance/reports/traceability/glossary.ts';
import { sourceText } from '../../case-sources.ts';

export type BugList = 'known' | 'held-out';

export const bugsOfList = (list: BugList): Bug[] =>
  list === 'known' ? readBugs('public-fix', 'known') : readBugs(list);

/** The first cluster on which a case is recorded. */
export const clusterOf = ({ foundBy }: Bug): Cluster | undefined => clusters.find((each) => foundBy?.[each]);

function isSection(step: string): boolean {
  const [chapter, anchor] = step.split('#');
  const headings = sourceText(`spec/text/${chapter}`).match(/(?<=^#+ ).*/gm) ?? [];
  return headings.some((heading) => anchorOf(heading) === anchor);
}

/** One sentence for each bug that no longer fits the reference or its chapter, or has the id of another. */
export function faultsOfBugs(
  bugs: readonly Bug[] = readBugs('safety', 'public-fix', 'known', 'held-out', 'planted'),
): string[] {
  return bugs.flatMap((bug) => {
    if (bugs.find(({ id }) => id === bug.id) !== bug) return `${bug.id} is the id of two bugs`;
    if (bug.step !== undefined && !isSection(bug.step))
      return `${bug.id}: spec/text has no section ${bug.step}. Update it in ${fileOfBug(bug.id)}`;
    try {
      for (const change of changesOf(bug)) replaceOnce(sourceText(change.file), change);
      return [];
    } catch (error) {
      return `${bug.id}: ${(error as Error).message}. Update it in ${fileOfBug(bug.id)}`;
    }
  });
}
