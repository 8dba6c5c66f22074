/**
 * Checks KRaft's own files: snapshots of the metadata log, `bootstrap.checkpoint` and `quorum-state`.
 *
 * Shape   a snapshot is a file of batches: a header record first, a footer record last, offsets from 0.
 * Source  kafka@1eb7644:raft/…/snapshot/RecordsSnapshotWriter.java, FileRawSnapshotReader.java,
 *         FileQuorumStateStore.java, metadata/…/bootstrap/BootstrapDirectory.java; KIP-630, KIP-595, KIP-853.
 */
import { limits } from '../driver/limits.ts';
import { controlTypeOf, lastOffset } from '../wire/batch.ts';
import type { ParsedBatch } from '../wire/parsed.ts';
import type { Findings } from './finding.ts';
import { metadataTopic } from './names.ts';
import type { Partition } from './partition.ts';
import { checkRecords } from './records.ts';
import { type ScannedBatch, scanBatches } from './segment-scan.ts';
import { type DirectoryTree, Window, withFile } from './source.ts';
import { isUuidText, readJsonObject, spanOfKey } from './text-files.ts';
import { readWhole } from './whole-file.ts';

/**
 * Checks a snapshot: batches from offset 0 on, with a header and a footer record, and the leader epoch of the
 * file name (0 for `bootstrap.checkpoint`).
 */
export function checkSnapshotFile(
  tree: DirectoryTree,
  findings: Findings,
  file: string,
  epoch: number,
  onBatch: (batch: ScannedBatch) => void = () => undefined,
): void {
  let next = 0n;
  let [first, last]: (string | undefined)[] = [];
  const partition = { findings, topic: metadataTopic } as Partition;
  withFile(tree, file, (source) => {
    const whole = { start: 0, end: source.sizeBytes };
    if (source.sizeBytes > limits.fileBytes.most) return findings.addLimit('BAT-013', file, 'fileBytes');
    for (const step of scanBatches(new Window(source))) {
      const span = { start: step.position, end: step.end };
      if (step.kind === 'damage') {
        findings.add('BAT-013', 'error', file, `There is no batch here: ${step.why}`, span);
        if (step.limit) findings.addLimit('BAT-013', file, step.limit);
        continue;
      }
      const { batch } = step;
      if (!batch.crcValid)
        findings.add(
          'BAT-013',
          'error',
          file,
          `The checksum of the batch at offset ${batch.baseOffset} is wrong`,
          span,
        );
      else {
        checkRecords(partition, step, { base: 0n, file, sizeBytes: source.sizeBytes, end: undefined });
        onBatch(step);
      }
      if (batch.partitionLeaderEpoch !== epoch)
        findings.add(
          'BAT-013',
          'error',
          file,
          'The epoch of the batch differs from that of the snapshot',
          { start: step.position + 12, end: step.position + 16 },
          { expected: epoch, actual: batch.partitionLeaderEpoch },
        );
      if (batch.baseOffset !== next)
        findings.add(
          'BAT-013',
          'error',
          file,
          'The batch does not begin at the end of the previous one',
          { start: step.position, end: step.position + 8 },
          { expected: next, actual: batch.baseOffset },
        );
      next = lastOffset(batch) + 1n;
      first ??= controlOf(batch, 0);
      last = controlOf(batch, -1);
    }
    if (first !== 'SNAPSHOT_HEADER')
      findings.add('BAT-013', 'error', file, 'It does not begin with a header record', whole);
    if (last !== 'SNAPSHOT_FOOTER')
      findings.add('BAT-013', 'error', file, 'It does not end with a footer record', whole);
  });
}

function controlOf(batch: ParsedBatch, at: number): string {
  const record = batch.records.at(at);
  return (batch.control && record && controlTypeOf(record)) || 'data';
}

const isInt = (value: unknown, least: number): boolean =>
  Number.isInteger(value) && (value as number) >= least && (value as number) <= 0x7fff_ffff;

/** Checks `quorum-state`: the node's leader epoch, leader and vote. */
export function checkQuorumState(
  partition: Partition,
  path: string,
  file: string,
  highestEpoch: number,
): void {
  const bytes = readWhole(partition, 'CKP-010', path, 'smallFileBytes');
  if (bytes === undefined) return;
  const state = readJsonObject(bytes);
  const { findings } = partition;
  if (state === undefined) {
    findings.add('CKP-010', 'error', file, 'The file is not a JSON object', {
      start: 0,
      end: bytes.length,
    });
    return;
  }
  const wrong = (key: string, message: string, compared = {}): void =>
    findings.add('CKP-010', 'error', file, message, spanOfKey(bytes, key), compared);
  const version = state.data_version;
  if (version !== 0 && version !== 1) wrong('data_version', 'data_version is neither 0 nor 1');
  if (!isInt(state.leaderId, -1)) wrong('leaderId', 'leaderId is not a node id');
  if (!isInt(state.leaderEpoch, -1)) wrong('leaderEpoch', 'leaderEpoch is not an epoch');
  if (!isInt(state.votedId, -1)) wrong('votedId', 'votedId is not a node id');
  const known =
    version === 0
      ? ['clusterId', 'leaderId', 'leaderEpoch', 'votedId', 'appliedOffset', 'currentVoters', 'data_version']
      : ['leaderId', 'leaderEpoch', 'votedId', 'votedDirectoryId', 'data_version'];
  for (const key of Object.keys(state).filter((each) => !known.includes(each)))
    wrong(key, `Version ${version} has no field ${JSON.stringify(key.slice(0, 40))}`);
  for (const key of known.filter(
    (each) =>
      !(each in state) && !['votedDirectoryId', 'currentVoters', 'clusterId', 'appliedOffset'].includes(each),
  ))
    wrong(key, `${key} is missing`);
  if (version === 0) checkVersion0(state, wrong);
  else if (
    'votedDirectoryId' in state &&
    !(typeof state.votedDirectoryId === 'string' && isUuidText(state.votedDirectoryId))
  )
    wrong('votedDirectoryId', 'votedDirectoryId is not a uuid');
  if (state.clusterId)
    findings.add(
      'CKP-012',
      'note',
      file,
      'clusterId has a value: every release leaves it empty, and none reads it',
      spanOfKey(bytes, 'clusterId'),
    );
  const epoch = Number(state.leaderEpoch);
  if (epoch < highestEpoch)
    wrong('leaderEpoch', 'The epoch is lower than one in the metadata log', {
      expected: `${highestEpoch} or more`,
      actual: epoch,
    });
  else if (epoch > highestEpoch && highestEpoch >= 0)
    findings.add(
      'CKP-010',
      'note',
      file,
      `The node has seen epoch ${epoch}, its metadata log ends in ${highestEpoch}`,
      spanOfKey(bytes, 'leaderEpoch'),
    );
}

/** Checks the fields that only version 0 has. */
function checkVersion0(state: Record<string, unknown>, wrong: (key: string, message: string) => void): void {
  const voters = state.currentVoters;
  const ids = Array.isArray(voters)
    ? voters.map((voter) => (voter as { voterId?: unknown } | null)?.voterId)
    : [];
  if (
    'currentVoters' in state &&
    voters !== null &&
    (!Array.isArray(voters) || !ids.every((id) => isInt(id, 0)))
  )
    wrong('currentVoters', 'currentVoters is not a list of node ids');
  else if (ids.length > 0) {
    for (const key of ['leaderId', 'votedId']) {
      const id = state[key];
      if (isInt(id, 0) && !ids.includes(id)) wrong(key, `${key} ${id} is not one of the voters`);
    }
  }
  if ('appliedOffset' in state && state.appliedOffset !== 0)
    wrong('appliedOffset', 'appliedOffset is not 0, which it has always been');
  if ('clusterId' in state && typeof state.clusterId !== 'string')
    wrong('clusterId', 'clusterId is not a string');
}
