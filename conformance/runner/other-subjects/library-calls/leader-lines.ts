/**
 * Formats a test of a library's partition leader for the report: each append, Fetch or timeout, with the
 * reaction to it.
 */
import type { LibraryArgs, LibraryOk } from '../../../driver/library/operations.ts';
import { errorText, type Line } from './lines.ts';

type Args = LibraryArgs<'leader.replicate'>;
type Ok = LibraryOk<'leader.replicate'>;

const mostEvents = 30;

const idsText = (ids: readonly number[]): string => `[${ids.join(', ')}]`;
const stateText = ({ isr, logEndOffset, highWatermark }: Args['state']): string =>
  `ISR ${idsText(isr)}, log end ${logEndOffset}, high watermark ${highWatermark}`;

/**
 * Describes one input event of a leader. The epochs of a Fetch are named where they are not the current ones.
 */
function eventText({ config }: Args, event: Args['input'][number]): string {
  if (event.event === 'append') return `a record is appended with acks=${event.acks}`;
  if (event.event === 'wait') return 'the leader looks for lagging followers';
  if (event.event === 'answer')
    return `the controller ${event.errorCode === 0 ? 'accepts the ISR' : `answers ${errorText(event.errorCode)}`}`;
  const { replicaId, replicaEpoch, fetchOffset, lastFetchedEpoch, currentLeaderEpoch } = event;
  const epochs = [
    `last epoch ${lastFetchedEpoch}`,
    currentLeaderEpoch !== config.leaderEpoch && `leader epoch ${currentLeaderEpoch}`,
    replicaEpoch !== config.brokers.find(({ id }) => id === replicaId)?.epoch &&
      `broker epoch ${replicaEpoch}`,
  ];
  return `broker ${replicaId} fetches from ${fetchOffset} (${epochs.filter(Boolean).join(', ')})`;
}

/**
 * Describes the leader's reaction to an event: an error, a diverging epoch, a proposed ISR or a new high
 * watermark.
 */
function outcomeText(outcome: Ok['response'][number] | undefined, earlierHighWatermark: string): string {
  if (outcome === undefined) return 'no outcome';
  const { errorCode, divergingEpoch, proposedIsr, highWatermark } = outcome;
  const parts = [
    errorCode !== 0 && errorText(errorCode),
    divergingEpoch && `epoch ${divergingEpoch.leaderEpoch} diverges at ${divergingEpoch.endOffset}`,
    proposedIsr && `proposes ISR ${idsText(proposedIsr)}`,
    highWatermark !== earlierHighWatermark && `high watermark ${highWatermark}`,
  ];
  return parts.filter(Boolean).join(', ');
}

/** Describes the leader, its replicas and its log before the first event. */
function startLines({ config, state }: Args): Line[] {
  const epochs = config.epochs.map(
    ({ leaderEpoch, startOffset }) => `epoch ${leaderEpoch} from ${startOffset}`,
  );
  const brokers = config.brokers
    .filter(({ id }) => config.replicas.includes(id))
    .map(({ id, epoch, state: life }) => `${id} (epoch ${epoch}${life === 'UNFENCED' ? '' : `, ${life}`})`);
  return [
    { label: 'Leader', text: `${config.brokerId} in epoch ${config.leaderEpoch}, ${stateText(state)}` },
    { label: 'Replicas', text: brokers.join(', ') },
    {
      label: 'Log',
      text: `${epochs.join(', ') || 'empty'}; min ISR ${config.minInsyncReplicas}, lag limit ${config.replicaLagTimeMaxMs / 1_000} s`,
    },
  ];
}

/**
 * Lists the initial state and the events with their outcomes, up to the one that `field` points into, which
 * is marked. `field` is a JSON Pointer into the answer, such as `/response/3`. A case with random steps
 * checks the last event, and names no field.
 */
export function eventLines(args: Args, { response, state }: Ok, field = ''): Line[] {
  const [, part, index] = field.split('/');
  const events = part === 'response' ? args.input.slice(0, Number(index) + 1) : args.input;

  let nowMs = 0;
  const lines = events.map((event, at): Line => {
    if (event.event === 'wait') nowMs += event.ms;
    const outcome = outcomeText(response[at], (response[at - 1] ?? args.state).highWatermark);
    const isWrong = at === events.length - 1 && part !== 'state';
    const ending = isWrong ? `${outcome || 'no change'} <- here` : outcome;
    return { label: `${nowMs / 1_000} s`, text: `${eventText(args, event)}${ending && `: ${ending}`}` };
  });

  return [
    ...startLines(args),
    ...(lines.length > mostEvents
      ? [{ label: '…', text: `${lines.length - mostEvents} earlier events` }]
      : []),
    ...lines.slice(-mostEvents),
    ...(part === 'state' ? [{ label: 'After', text: `${stateText(state)} <- here` }] : []),
  ];
}
