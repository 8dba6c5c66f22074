/** What a report shows of a client that did not pass: the changed answers with their bytes, all requests in short, and the events. */
import { errorsIn } from '../../client/proxy/answers.ts';
import type { Exchange } from '../../client/proxy/proxy-connection.ts';
import type { RunningClient } from '../../client/running-client.ts';
import type { TranscriptFrame } from '../../driver/transcript.ts';
import type { Evidence } from '../result.ts';
import { type FrameStore, frameEvidence } from './evidence.ts';

const shownExchanges = 3;
const shownLines = 200;

export function clientEvidence(client: RunningClient, store: FrameStore, everything: boolean): Evidence[] {
  const exchanges = client.proxy.exchanges.slice(client.unshown.exchanges);
  const events = client.events.slice(client.unshown.events);
  const changed = exchanges.filter(({ isChanged }) => isChanged).slice(0, shownExchanges);
  const last = exchanges.filter(({ api }) => api === 'Produce' || api === 'Fetch').slice(-shownExchanges);
  const shown = everything ? exchanges.slice(0, shownLines) : changed.length > 0 ? changed : last;
  const frames = shown.flatMap((exchange) => framesOf(exchange, 2 * exchanges.indexOf(exchange)));
  const texts = [
    ['log', 'requests of the client; * marks a changed answer', cut(linesOf(exchanges))],
    ['log', 'events of the client', cut(events.map((event) => JSON.stringify(event)))],
    ['stderr', 'standard error', client.process.takeOutput().trim()],
  ] as const;
  const logs = texts
    .filter(([, , text]) => text !== '')
    .map(([kind, label, text], at): Evidence => {
      const bytes = Buffer.from(text);
      return { kind, label, ...store.store(bytes), bytes: bytes.length, at: 2 * exchanges.length + at };
    });
  return [...frames.flatMap((frame) => frameEvidence(frame, [], store)), ...logs];
}

function framesOf(
  { api, version, connection, requestBytes, responseBytes, outcome }: Exchange,
  ordinal: number,
): TranscriptFrame[] {
  const common = { api, version, connection };
  const what = responseBytes ? 'frame' : outcome === 'close' ? 'closed' : 'timeout';
  return [
    { ...common, ordinal, direction: 'sent', what: 'frame', bytes: requestBytes },
    {
      ...common,
      ordinal: ordinal + 1,
      direction: 'received',
      what,
      bytes: responseBytes ?? new Uint8Array(0),
    },
  ];
}

function linesOf(exchanges: readonly Exchange[]): string[] {
  return exchanges.map(({ api, version, node, arrivedMs, outcome = 'no answer yet', isChanged }) => {
    const seconds = ((arrivedMs - exchanges[0]!.arrivedMs) / 1_000).toFixed(2).padStart(6);
    const result =
      typeof outcome === 'string' ? outcome : [...new Set(errorsIn(outcome))].join(', ') || 'no error';
    return `${seconds} s ${isChanged ? '*' : ' '} broker ${node}: ${api} v${version} → ${result}`;
  });
}

const cut = (lines: readonly string[]): string =>
  [
    ...lines.slice(0, shownLines),
    ...(lines.length > shownLines ? [`… and ${lines.length - shownLines} more`] : []),
  ].join('\n');
