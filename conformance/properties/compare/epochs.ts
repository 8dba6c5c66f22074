/**
 * Prepares the recorded responses of a subject for `ktck compare`. It replaces the epochs of groups and
 * producers by their changes, such as "raised by 1", so that one unequal epoch does not make all later ones
 * differ.
 *
 * The first epoch of a group or a producer id stays a number. So do the negative ones, which are no epochs.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { asList } from '../../driver/client/destinations.ts';
import type { Recorded } from '../../properties/requests/sequence.ts';
import type { Tree, Value } from '../../wire/tree.ts';

const epochFields: ReadonlySet<string> = new Set([
  'generationId',
  'memberEpoch',
  'groupEpoch',
  'assignmentEpoch',
  'producerEpoch',
]);

/** By group id or producer id: the last epoch that a member or the producer was given. */
type LastEpochs = Map<unknown, number>;

function changeText(epoch: number, last: number): string {
  if (epoch === last) return 'unchanged';
  return `${epoch > last ? 'raised' : 'lowered'} by ${Math.abs(epoch - last)}`;
}

function withChanges(value: Value, outerOwner: unknown, lastEpochs: LastEpochs): Value {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) return value.map((item) => withChanges(item, outerOwner, lastEpochs));
  const { producerId, groupId } = value as Tree;
  const owner = producerId ?? groupId ?? outerOwner;
  const last = lastEpochs.get(owner);
  const isRefusal = Boolean((value as Tree).errorCode);
  return Object.fromEntries(
    Object.entries(value).map(([field, inner]) => [
      field,
      epochFields.has(field) && last !== undefined && Number(inner) >= 0 && !isRefusal
        ? changeText(Number(inner), last)
        : withChanges(inner, owner, lastEpochs),
    ]),
  );
}

function learn(lastEpochs: LastEpochs, { api, body }: Recorded, response: Tree): void {
  if (api === 'DeleteGroups')
    for (const { groupId, errorCode } of asList(response.results))
      if (errorCode === NONE) lastEpochs.delete(groupId);
  const epoch = Number(response.generationId ?? response.memberEpoch ?? response.producerEpoch ?? -1);
  if (response.errorCode === NONE && epoch >= 0) lastEpochs.set(response.producerId ?? body.groupId, epoch);
}

export function withEpochChanges(exchanges: readonly Recorded[]): Recorded[] {
  const lastEpochs: LastEpochs = new Map();
  return exchanges.map((exchange) => {
    if (typeof exchange.outcome === 'string') return exchange;
    const outcome = withChanges(exchange.outcome, exchange.body.groupId, lastEpochs) as Tree;
    learn(lastEpochs, exchange, exchange.outcome);
    return { ...exchange, outcome };
  });
}
