/**
 * Goal    a controller whose log ends before that of its leader begins loads a snapshot, and then knows what
 *         the others know.
 * Method  three voters in the simulator, with small limits for snapshots. One is killed until the others have
 *         deleted what it lacks.
 */
import { expect, test } from 'vitest';
import { MetadataLoader } from '../cluster/metadata/loader.ts';
import type { RaftNode } from '../cluster/quorum/raft-node.ts';
import { simQuorum } from '../hosts/sim/sim-quorum.ts';

test('SNP-009: a voter returns after the log that it needs was deleted', () => {
  const metadata = new Map<number, MetadataLoader>();
  const nodes = new Map<number, RaftNode>();
  const loaded: number[] = [];
  const cluster = simQuorum({
    voters: 3,
    seed: 1,
    config: {
      'metadata.log.max.record.bytes.between.snapshots': '5000',
      'metadata.max.retention.bytes': '20000',
      'metadata.log.segment.bytes': '8388608',
    },
    faults: [{ kind: 'kill', node: 3, fromMs: 5_000, untilMs: 130_000 }],
    watch: {
      started: (node, raft) => {
        metadata.set(node, new MetadataLoader());
        nodes.set(node, raft);
      },
      step: () => undefined,
      committed: (node, batch) => void metadata.get(node)?.apply(batch),
      loaded: (node, snapshot) => {
        metadata.get(node)?.load(snapshot);
        loaded.push(node);
      },
    },
  });
  cluster.advance(129_000);
  expect(nodes.get(1)?.log.logStartOffset).toBeGreaterThan(1_000);
  cluster.advance(10_000);
  expect(loaded).toContain(3);
  const ends = [...metadata.values()].map(({ image }) => image.nextOffset);
  expect(Math.max(...ends) - Math.min(...ends)).toBeLessThan(10);
  expect(nodes.get(3)?.log.logStartOffset).toBeGreaterThan(1_000);
});
