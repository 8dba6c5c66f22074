/**
 * The picture of what a scenario is about: an index lookup, the offset map, the two controller epochs, or the
 * assignment of a group.
 */
import type { ComponentChildren, VNode } from 'preact';
import { h } from '../../../conformance/reports/html/element.ts';
import type { Setup } from '../../simulator/model/setup.ts';
import type { ClusterView } from '../../simulator/model/view.ts';

export function focusPicture(view: ClusterView, { focus, partitions = 1 }: Setup): VNode | undefined {
  if (focus === 'index') return lookupPath(view);
  if (focus === 'cleaner') return offsetMap(view);
  if (focus === 'epochs') return epochs(view);
  return focus === 'group' ? group(view, partitions) : undefined;
}

const picture = (title: string, content: ComponentChildren): VNode =>
  h('figure', { class: 'focus' }, [h('figcaption', {}, title), h('div', { class: 'boxes' }, content)]);

const box = (above: string, value: ComponentChildren, below: string, kind = ''): VNode =>
  h('div', { class: `box ${kind}` }, [h('small', {}, above), h('b', {}, value), h('small', {}, below)]);

const sign = (text: string): VNode => h('span', { class: 'sign' }, text);

function lookupPath({ findings: { lookup }, nodes }: ClusterView): VNode {
  if (lookup === undefined)
    return picture('Index', 'An entry above a batch maps its offset to its byte position.');
  const { baseOffset, target, position } = lookup;
  const segment = nodes[0]?.replica?.segments.find((each) => each.baseOffset === baseOffset);
  const entry = segment?.index.find((each) => each.position === position);
  return picture(`Lookup of offset ${target}`, [
    box('1. Segment', `segment ${baseOffset}`, `last base offset ≤ ${target}`, 'chosen'),
    sign('→'),
    box('2. Index', entry ? `${entry.offset} → ${position}` : 'none', `last entry ≤ ${target}`, 'wait'),
    sign('→'),
    box('3. Scan', `from byte ${position}`, `to offset ${target}`, 'good'),
  ]);
}

function offsetMap({ findings }: ClusterView): VNode {
  const entries = Object.entries(findings.offsetMap ?? {});
  const boxes = entries.map(([key, offset]) => box('', `${key} → ${offset}`, '', 'good'));
  return picture(
    'Offset map: key → latest offset',
    entries.length > 0 ? boxes : 'Empty. The cleaner has not run yet.',
  );
}

function epochs({ findings: { staleCheck }, metadata, nodes }: ClusterView): VNode {
  const receiver = metadata.brokers.find(({ epoch }) => epoch === staleCheck?.brokerEpoch);
  if (staleCheck === undefined) {
    const claimants = nodes.filter(({ isActiveController }) => isActiveController);
    const boxes = claimants.map(({ id, controllerEpoch = '?' }) =>
      id === metadata.controller
        ? box(`broker ${id}`, `epoch ${metadata.controllerEpoch}`, 'owns /controller', 'good')
        : box(`broker ${id}`, `epoch ${controllerEpoch}`, 'zombie', 'bad'),
    );
    return picture('Brokers that act as the controller', boxes);
  }
  const { requestEpoch, knownEpoch, error } = staleCheck;
  return picture('The delayed request', [
    box('UpdateMetadata', `epoch ${requestEpoch}`, 'from the zombie', 'bad'),
    sign(requestEpoch < knownEpoch ? '<' : '='),
    box(
      receiver ? `broker ${receiver.id}` : 'the broker',
      `epoch ${knownEpoch}`,
      'known controller epoch',
      'chosen',
    ),
    sign('→'),
    error ? box('', '✓ rejected', error, 'good') : box('', '✗ accepted', 'stale metadata', 'bad'),
  ]);
}

function group({ members }: ClusterView, count: number): VNode {
  const owned = members.flatMap(({ partitions }) => partitions);
  const idle = Array.from({ length: count }, (_, at) => at).filter((partition) => !owned.includes(partition));
  const chips = (partitions: readonly number[]): ComponentChildren =>
    partitions.length === 0
      ? '–'
      : partitions.map((each) => h('span', { class: `chip epoch-${each}` }, `P${each}`));
  const kinds = { stable: 'good', joining: 'wait', crashed: 'bad' };
  return picture('Who reads which partition', [
    members.map(({ number, state, generation, partitions }) =>
      box(
        `consumer ${number}`,
        chips(partitions),
        state === 'stable' ? `generation ${generation}` : state,
        kinds[state],
      ),
    ),
    idle.length > 0 && box('nobody', chips(idle), 'not consumed', 'idle'),
  ]);
}
