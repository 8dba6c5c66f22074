/**
 * Reports steps inside a broker that take no virtual time, and which therefore no look between two ticks can show.
 *
 * Shape   a probe wraps a method of the reference while `observed` runs, and changes neither its arguments nor its result.
 */
import { decodeRequestHeader } from '../../../reference/core/protocol/headers.ts';
import { Purgatory } from '../../../reference/core/purgatory/purgatory.ts';
import { type QueuedRequest, RequestChannel } from '../../../reference/network/requests/request-channel.ts';
import { DelayedProduce } from '../../../reference/partitions/produce/delayed-produce.ts';
import { OffsetMap } from '../../../reference/storage/compaction/offset-map.ts';
import { OffsetIndex } from '../../../reference/storage/index/offset-index.ts';
import { apiKeys } from '../../../spec/protocol/api-keys.ts';
import type { Setup } from './setup.ts';

type Note = (text: string, requirement: string) => void;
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

const probes: Readonly<Record<NonNullable<Setup['probe']>, (note: Note) => Undo[]>> = {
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
  index: (note) => [
    after(OffsetIndex.prototype, 'lookupPosition', ({ baseOffset, file }, [target], position) => {
      if (file.path.includes('__cluster_metadata')) return;
      note(
        `For offset ${target} the index of segment ${baseOffset} gives byte ${position}; the scan begins there.`,
        'IDX-006',
      );
    }),
  ],
  cleaner: (note) => [
    after(OffsetMap.prototype, 'put', (_, [bytes, start, length, offset]) => {
      const key = new TextDecoder().decode(bytes.subarray(start, start + length));
      note(`The offset map gets ${key} → ${offset}.`, 'CMP-001');
    }),
  ],
};

/** Runs `work` with the probe in place. */
export function observed(probe: Setup['probe'], note: Note, work: () => void): void {
  const undos = probe === undefined ? [] : probes[probe](note);
  try {
    work();
  } finally {
    for (const undo of undos) undo();
  }
}
