/**
 * Checks whether the metadata log assigns the partitions of a log directory to this node.
 *
 * Shape   findings only. The next start renames directories of other partitions to `…-stray` and does not
 *         serve them.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/log/LogManager.scala#isStrayKraftReplica.
 */
import type { Identity } from './check-identity.ts';
import type { ClusterImage } from './cluster-image.ts';
import type { Findings, Severity } from './finding.ts';
import { spanOf } from './java-text.ts';
import { partitionFiles } from './names.ts';
import { joinPath } from './source.ts';

/** A partition in the directory, with the topic id from its partition.metadata. */
export interface Placed {
  readonly path: string;
  readonly topic: string;
  readonly partition: number;
  readonly topicId: string;
}

const aside = 'the next start renames the directory to -stray and does not serve its records';

/** Checks all partitions of one log directory. */
export function checkAssignments(
  findings: Findings,
  placed: readonly Placed[],
  image: ClusterImage,
  identity: Identity | undefined,
): void {
  if (!image.isThere || image.isDamaged) return;
  const node = identity?.nodeId;
  const isOf = ({ topicId, partition }: Placed, whose: number | undefined): boolean =>
    image.assignmentOf(topicId, partition, whose) === 'assigned';
  // If all partitions belong to other nodes, the node id in meta.properties is reported once instead.
  const isOthers = placed.length > 1 && placed.every((one) => isOf(one, undefined) && !isOf(one, node));
  if (isOthers && identity?.node !== undefined) {
    const message = `The metadata log assigns no partition of this directory to node ${node}`;
    findings.add('RCV-010', 'error', identity.file, message, spanOf(identity.node));
    return;
  }
  for (const one of placed) checkAssignment(findings, one, image, node);
}

function checkAssignment(
  findings: Findings,
  { path, topic, partition, topicId }: Placed,
  image: ClusterImage,
  node: number | undefined,
): void {
  const file = joinPath(path, partitionFiles.metadata);
  const add = (id: 'LOG-003' | 'RCV-022', severity: Severity, message: string, compared = {}): void => {
    findings.add(id, severity, file, message, undefined, compared);
    if (severity !== 'note') findings.addCause(path, file);
  };
  const [expected, name] = [image.idOf(topic), image.nameOf(topicId)];
  const assignment = image.assignmentOf(topicId, partition, node);
  if (assignment === 'assigned' && name !== topic)
    add('RCV-022', 'warning', `The topic id belongs to ${name}: no client is served from this directory`);
  else if (assignment === 'withdrawn')
    add('RCV-022', 'note', `The topic was deleted or the replica moved away: ${aside}`);
  else if (assignment === 'unknown' && expected !== undefined && expected !== topicId)
    add('LOG-003', 'error', `The topic id differs from the one in the metadata log: ${aside}`, {
      expected,
      actual: topicId,
    });
  else if (assignment === 'unknown')
    add('RCV-022', 'error', `The metadata log does not assign the partition to this node: ${aside}`);
}
