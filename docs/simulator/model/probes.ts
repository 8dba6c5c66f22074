/**
 * Reports steps inside a broker that take no virtual time, and which therefore no look between two ticks can
 * show.
 *
 * Shape   a probe wraps a method of the reference while `observed` runs, and changes neither its arguments
 *         nor its result.
 */
import { decodeRequestHeader } from '../../../reference/core/protocol/headers.ts';
import { Purgatory } from '../../../reference/core/purgatory/purgatory.ts';
import { type QueuedRequest, RequestChannel } from '../../../reference/network/requests/request-channel.ts';
import { ControlFence } from '../../../reference/partitions/leader-and-isr/control-fence.ts';
import { DelayedProduce } from '../../../reference/partitions/produce/delayed-produce.ts';
import { OffsetMap } from '../../../reference/storage/compaction/offset-map.ts';
import { OffsetIndex } from '../../../reference/storage/index/offset-index.ts';
import { apiKeys } from '../../../spec/protocol/api-keys.ts';
import { errorName } from '../../../spec/protocol/errors.ts';
import type { Setup } from './setup.ts';
import type { Findings, Note } from './view.ts';

/** Changes the findings. */
export type Keep = (change: (before: Findings) => Findings) => void;
type Undo = () => void;
// biome-ignore lint/suspicious/noExplicitAny: the parameters of any method
type Method = (...args: any[]) => unknown;

function after<Name extends string, Owner extends Record<Name, Method>>(
  prototype: Owner,
  name: Name,
  seen: (owner: Owner, args: Parameters<Owner[Name]>, result: ReturnType<Owner[Name]>) => void,
): Undo {
  const original = prototype[name];
  prototype[name] = function (this: Owner, ...args: Parameters<Owner[Name]>) {
    const result = original.apply(this, args) as ReturnType<Owner[Name]>;
    seen(this, args, result);
    return result;
  } as Owner[Name];
  return () => {
    prototype[name] = original;
  };
}

const isProduce = (request: QueuedRequest | undefined): boolean =>
  request !== undefined && decodeRequestHeader(request.frame.bytes).apiKey === apiKeys.Produce;

/** Each cleaning has its own map, which stores only hashes of the keys. */
const offsetMaps = new WeakMap<OffsetMap, Findings['offsetMap']>();

const probes: Readonly<Partial<Record<NonNullable<Setup['focus']>, (note: Note, keep: Keep) => Undo[]>>> = {
  requests: (note) => [
    after(RequestChannel.prototype, 'offer', (_, [request]) => {
      if (isProduce(request)) note('The network layer puts the Produce into the request queue.', 'PIPE-003');
    }),
    after(RequestChannel.prototype, 'take', (_channel, _args, request) => {
      if (isProduce(request)) note('A request handler takes the Produce from the queue.', 'PIPE-001');
    }),
    after(Purgatory.prototype, 'tryCompleteElseWatch', (_, [operation], isComplete) => {
      if (operation instanceof DelayedProduce && !isComplete)
        note('The Produce waits in the purgatory, and its handler is free again.', 'PIPE-002');
    }),
    after(DelayedProduce.prototype, 'complete', () =>
      note('The purgatory completes the Produce.', 'PURG-001'),
    ),
  ],
  index: (note, keep) => [
    after(OffsetIndex.prototype, 'lookupPosition', ({ baseOffset, file }, [target], position) => {
      if (file.path.includes('__cluster_metadata')) return;
      keep(() => ({ lookup: { baseOffset, target, position } }));
      note(
        `For offset ${target} the index of segment ${baseOffset} gives byte ${position}; the scan begins there.`,
        'IDX-006',
      );
    }),
  ],
  cleaner: (_note, keep) => [
    after(OffsetMap.prototype, 'put', (map, [bytes, start, length, offset]) => {
      const key = new TextDecoder().decode(bytes.subarray(start, start + length));
      const offsetMap = { ...offsetMaps.get(map), [key]: offset };
      offsetMaps.set(map, offsetMap);
      keep(() => ({ offsetMap }));
    }),
  ],
  epochs: (note, keep) => [
    after(ControlFence.prototype, 'check', (fence, [request], errorCode) =>
      keep(({ epochChecks = {}, staleCheck }) => {
        const [brokerEpoch, requestEpoch] = [Number(request.brokerEpoch), request.controllerEpoch];
        const error = errorCode === 0 ? undefined : errorName(errorCode);
        const check = { brokerEpoch, requestEpoch, knownEpoch: fence.controllerEpoch, error };
        const isStale = requestEpoch < (epochChecks[brokerEpoch]?.requestEpoch ?? 0);
        if (error) note(`A request with controller epoch ${requestEpoch} is rejected: ${error}.`, 'CTL-011');
        const stale = isStale ? check : staleCheck;
        return { epochChecks: { ...epochChecks, [brokerEpoch]: check }, ...(stale && { staleCheck: stale }) };
      }),
    ),
  ],
};

/** Runs `work` with the probe in place. */
export function observed({ focus }: Setup, note: Note, keep: Keep, work: () => void): void {
  const undos = (focus && probes[focus]?.(note, keep)) ?? [];
  try {
    work();
  } finally {
    for (const undo of undos) undo();
  }
}
