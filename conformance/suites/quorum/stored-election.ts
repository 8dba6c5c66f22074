/** Compares the file `quorum-state` of a running controller with what it has sent. */
import type { CaseContext } from '../../case.ts';
import type { Tree } from '../../wire/tree.ts';

interface Stated {
  readonly epoch: unknown;
  /** The field of the file, and the node that it must name. */
  readonly field: 'votedId' | 'leaderId';
  readonly id: number;
}

/**
 * Expects this epoch, and this vote or leader, in the file. The check is skipped if the controller has
 * reached a later epoch meanwhile.
 */
export async function expectQuorumStateFile(
  { cluster, expect }: CaseContext,
  when: string,
  { epoch, field, id }: Stated,
): Promise<void> {
  const disk = cluster.disk(cluster.controller!);
  const isThere = (await disk.list('__cluster_metadata-0')).some(({ name }) => name === 'quorum-state');
  const text = isThere
    ? new TextDecoder().decode(await disk.read('__cluster_metadata-0/quorum-state'))
    : '{}';
  const state = JSON.parse(text) as Tree;
  if (Number(state.leaderEpoch) > Number(epoch)) return;
  expect('QUO-001', [state.leaderEpoch, state[field]], `epoch and ${field} in quorum-state ${when}`).equals([
    epoch,
    id,
  ]);
}
