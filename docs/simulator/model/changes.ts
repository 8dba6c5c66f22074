/**
 * Says in sentences what has changed between two looks at a cluster, each with the requirement that describes
 * it.
 *
 * Shape   pure functions.
 */
import { type ClusterView, type MetadataView, type NodeView, nodeName } from './view.ts';

export type Change = readonly [text: string, requirement?: string];
type Look = Pick<ClusterView, 'nodes' | 'metadata'>;

export function changesOf(before: Look, after: Look, isZk: boolean): Change[] {
  return [
    ...after.nodes.flatMap((node, at) => [...ofNode(before.nodes[at]!, node, isZk)]),
    ...ofBrokers(before.metadata, after.metadata, isZk),
    ...ofPartition(before.metadata, after.metadata, isZk),
  ];
}

function* ofNode(before: NodeView, after: NodeView, isZk: boolean): Generator<Change> {
  const name = nodeName(after).replace(/^./, (letter) => letter.toUpperCase());
  if (before.state !== after.state) yield [`${name} is ${after.state}.`];
  if (after.state === 'down') return;
  if (isZk && after.isActiveController !== before.isActiveController)
    yield after.isActiveController
      ? [`${name} is the controller.`, 'CEL-001']
      : [`${name} resigns as controller.`, 'CEL-004'];
  const { voter, replica } = after;
  if (voter && (voter.role !== before.voter?.role || voter.epoch !== before.voter.epoch))
    yield [`${name} is ${voter.role} in epoch ${voter.epoch}.`, 'QUO-002'];
  if (replica === undefined || before.replica === undefined) return;
  const { logEndOffset, highWatermark, segments, records, isLeader } = replica;
  const was = before.replica;
  if (isLeader !== was.isLeader)
    yield [
      `${name} becomes ${isLeader ? 'leader' : 'a follower'} in leader epoch ${replica.leaderEpoch}.`,
      isZk ? 'CTL-015' : 'ELE-005',
    ];
  if (logEndOffset < was.logEndOffset)
    yield [`${name} truncates its log to offset ${logEndOffset}.`, 'REP-001'];
  else if (logEndOffset === was.logEndOffset && records.length < was.records.length)
    yield [
      `The cleaner of ${nodeName(after)} removes ${was.records.length - records.length} records.`,
      'CMP-019',
    ];
  if (segments.at(-1)!.baseOffset > was.segments.at(-1)!.baseOffset)
    yield [`${name} rolls a new segment at offset ${segments.at(-1)!.baseOffset}.`, 'LOG-004'];
  if (isLeader && highWatermark > was.highWatermark)
    yield [`The high watermark of ${nodeName(after)} rises to ${highWatermark}.`, 'ISR-004'];
}

function* ofBrokers(before: MetadataView, after: MetadataView, isZk: boolean): Generator<Change> {
  if (isZk && after.controllerEpoch !== before.controllerEpoch)
    yield [`The controller epoch is ${after.controllerEpoch}.`, 'CEL-002'];
  for (const { id, epoch, isFenced } of after.brokers) {
    const known = before.brokers.find((broker) => broker.id === id);
    if (known?.epoch !== epoch)
      yield [`Broker ${id} is registered with broker epoch ${epoch}.`, isZk ? 'MEM-003' : 'REG-002'];
    else if (known.isFenced !== isFenced)
      yield isFenced ? [`Broker ${id} is fenced.`, 'REG-005'] : [`Broker ${id} is unfenced.`, 'REG-004'];
  }
  for (const { id } of before.brokers)
    if (!after.brokers.some((broker) => broker.id === id))
      yield [`The znode /brokers/ids/${id} is gone.`, 'ZKT-006'];
}

function* ofPartition(before: MetadataView, after: MetadataView, isZk: boolean): Generator<Change> {
  const { leader, leaderEpoch, isr } = after;
  if (leader !== before.leader)
    yield leader === -1
      ? ['The partition has no leader.', 'ELE-002']
      : [`The controller elects broker ${leader} with leader epoch ${leaderEpoch}.`, 'ELE-001'];
  if (isr.join() === before.isr.join()) return;
  const removed = before.isr.find((id) => !isr.includes(id));
  const isLive = after.brokers.some(({ id, isFenced }) => id === removed && !isFenced);
  const ofRemoval = isLive ? 'ISR-001' : isZk ? 'FAI-002' : 'REG-005';
  yield [`The ISR is [${isr.join(', ')}].`, removed === undefined ? 'ISR-003' : ofRemoval];
}
