/**
 * Formats a decision of a controller library for the report: the state before it, each request, and what has
 * changed. `field` is a JSON Pointer to the wrong part of the answer, such as `/state/partition/isr`.
 */
import { isDeepStrictEqual } from 'node:util';
import type { LibraryArgs, LibraryOk } from '../../../driver/library/operations.ts';
import { sorted } from '../../../other-subjects/library-cases/decision-vectors.ts';
import { errorText, fieldsText, type Line, markedAt, messageLines } from './lines.ts';

type Heartbeats = LibraryArgs<'controller.heartbeats'>;
type Responses = LibraryOk<'controller.heartbeats'>['response'];

export interface Decision {
  readonly config: object;
  readonly state: Partial<Heartbeats['state']>;
  readonly input: object;
  readonly response: object;
}

/** Keeps the fields that differ from `before`, and the one that `path` names. */
const changedFields = (before: object, after: object, path: readonly string[]): object =>
  Object.fromEntries(
    Object.entries(after).filter(
      ([name, value]) =>
        path.includes(name) || !isDeepStrictEqual(value, (before as Record<string, unknown>)[name]),
    ),
  );

/** These fields of a partition are shown only if they have another value. */
const usualPartition = {
  leaderRecoveryState: 0,
  addingReplicas: [],
  removingReplicas: [],
  eligibleLeaderReplicas: [],
  lastKnownElr: [],
};

function linesBefore({ brokers = [], partition, ...others }: Decision['state']): Line[] {
  if (partition === undefined) return messageLines('Before', '', others);
  return [
    ...brokers.map(({ id, ...fields }) => ({ label: 'Before', text: `broker ${id} ${fieldsText(fields)}` })),
    { label: 'Before', text: `partition ${fieldsText(changedFields(usualPartition, partition, []))}` },
  ];
}

/** Lists the changes of the state. The part that `path` names comes last, even if it is unchanged. */
function linesAfter(before: Decision['state'], after: Decision['state'], path: readonly string[]): Line[] {
  const lineOf = (lead: string, fields: object): Line[] =>
    Object.keys(fields).length > 0 ? [{ label: 'After', text: `${lead} ${fieldsText(fields)}`.trim() }] : [];
  if (after.partition === undefined) return lineOf('', changedFields(before, after, path));

  const brokers = (after.brokers ?? []).map(({ id, ...fields }, at) => {
    const known = before.brokers?.find((each) => each.id === id) ?? {};
    const isNamed = path[0] === 'brokers' && path[1] === String(at);
    return { isNamed, lines: lineOf(`broker ${id}`, changedFields(known, fields, isNamed ? path : [])) };
  });
  const partition = {
    isNamed: path[0] === 'partition',
    lines: lineOf('partition', changedFields(before.partition!, after.partition, path)),
  };
  return [partition, ...brokers]
    .sort((a, b) => Number(a.isNamed) - Number(b.isNamed))
    .flatMap(({ lines }) => lines);
}

/** Names the flags that are set. */
const flagsIn = (message: object): string[] =>
  Object.entries(message).flatMap(([name, value]) => (value === true ? name : []));

function heartbeatLine(request: Heartbeats['input'][number], response: Responses[number] | undefined): Line {
  const { brokerId, brokerEpoch, currentMetadataOffset } = request;
  const sent = [`epoch ${brokerEpoch}`, `offset ${currentMetadataOffset}`, ...flagsIn(request)];
  const outcome =
    response &&
    (response.errorCode ? errorText(response.errorCode) : flagsIn(response).join(', ') || 'no flag');
  return { label: 'Heartbeat', text: `broker ${brokerId} (${sent.join(', ')}): ${outcome ?? 'no response'}` };
}

/**
 * Shows a decision up to the part that `field` points into, which is marked. A case with random steps names
 * no field, so the request is marked then.
 */
export function decisionLines(operation: string, args: Decision, ok: Decision, field = ''): Line[] {
  const [, part, ...path] = field.split('/');
  const [before, after] = [args, ok].map(({ state }) => sorted(state)) as [
    Decision['state'],
    Decision['state'],
  ];
  const steps =
    operation === 'controller.heartbeats'
      ? (args.input as Heartbeats['input'])
          .slice(0, part === 'response' && path[0] ? Number(path[0]) + 1 : undefined)
          .map((request, at) => heartbeatLine(request, (ok.response as Responses)[at]))
      : [
          { label: 'Sent', text: `${operation} ${fieldsText(args.input)}` },
          { label: 'Received', text: fieldsText(ok.response) },
        ].filter(({ text }) => text !== '');
  const start = [...messageLines('Config', '', args.config), ...linesBefore(before)];
  if (part === 'response') return [...start, ...markedAt(steps)];

  const changes = linesAfter(before, after, path);
  const end = changes.length > 0 ? changes : [{ label: 'After', text: 'no change' }];
  return markedAt([...start, ...steps, ...end], part === undefined ? start.length : undefined);
}
