/** Checks all files of topics in the directory of a stopped broker, with the inspector of `ktck check`. */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import type { NodeDisk } from '../../driver/subject/cluster.ts';
import { inspectDirectory } from '../../inspect/check-directory.ts';
import { treeOfNode } from '../../inspect/disk-tree.ts';

/** Requirements that the inspector checks in partition directories and checkpoints. */
export const inspectedRequirements: readonly RequirementId[] = [
  ...(['LOG-001', 'LOG-002', 'LOG-003', 'LOG-006', 'LOG-007'] as const),
  ...(['IDX-001', 'IDX-003', 'CKP-001', 'CKP-004', 'CKP-006'] as const),
  ...(['BAT-003', 'BAT-005', 'IDM-007', 'MARK-016', 'MARK-017'] as const),
];

/** Expects that the inspector finds no error in the files of the topics. */
export async function expectInspected(
  { expect }: CaseContext,
  disk: NodeDisk,
  topics: readonly string[],
  when: string,
): Promise<void> {
  const isOwn = (text: string): boolean => topics.some((topic) => text.includes(`${topic}-`));
  const tree = await treeOfNode(
    disk,
    (path) => !path.includes('-') || isOwn(path) || /-checkpoint$/.test(path),
  );
  const mine = inspectDirectory(tree).findings.filter(
    ({ severity, file, message }) => severity !== 'note' && (isOwn(file) || isOwn(message)),
  );
  for (const id of inspectedRequirements) {
    const findings = mine
      .filter(({ requirement }) => requirement === id)
      .map(({ file, start, end, message }) => `${file} ${start ?? ''}..${end ?? ''} ${message}`);
    expect(id, findings, `problems that ktck check finds ${when}`).equals([]);
  }
  const others = mine.filter(({ requirement }) => !inspectedRequirements.includes(requirement));
  expect('LOG-002', others, `other problems that ktck check finds ${when}`).equals([]);
}
