/**
 * Prints the recorded requests between nodes, one in each line:
 *
 *     12.3  broker 2 → broker 1  Fetch v18 {…} ⇒ {…} (1.2 ms)
 *
 * Requests that repeat without news are one line with their number. UUIDs get names in the order in which
 * they appear, so that transcripts can be compared.
 */
import { parseBatches } from '../../wire/batch.ts';
import type { Tree } from '../../wire/tree.ts';
import type { Recording } from './record.ts';
import { nodeName } from './steps.ts';

/** Fields that differ between repeated requests without any news. */
const counting = new Set(['throttleTimeMs', 'sessionEpoch', 'currentMetadataOffset']);
const uuid = /^[\w-]{22}$/;

/** Returns the transcript, with one line for each note and each request. */
export function transcriptText(recording: Recording): string {
  const { exchanges, notes } = recording;
  const names = new Map<string, string>();
  const lines: { atMs: number; text: string; times: number }[] = notes.map(({ atMs, text }) => ({
    atMs,
    text: `-- ${text}`,
    times: 1,
  }));
  const beganMs = notes[0]?.atMs ?? 0;
  const latest = new Map<string, { key: string; line: { times: number } }>();
  for (const exchange of exchanges.filter(({ atMs }) => atMs >= beganMs)) {
    const { from, to, atMs, api, version, request, response, answeredAtMs } = exchange;
    const link = `${nodeName(recording, from)} → ${nodeName(recording, to)}  ${api}`;
    const body = (tree: Tree): string => shown(tree, names);
    const key = `${body(request)} ${response ? body(response) : 'lost'}`;
    const before = latest.get(link);
    if (before?.key === key) {
      before.line.times++;
      continue;
    }
    const took = answeredAtMs === undefined ? '' : ` (${(answeredAtMs - atMs).toFixed(1)} ms)`;
    const shownResponse = response ? body(response) : 'no response';
    const line = { atMs, text: `${link} v${version} ${body(request)} ⇒ ${shownResponse}${took}`, times: 1 };
    latest.set(link, { key, line });
    lines.push(line);
  }
  return lines
    .sort((a, b) => a.atMs - b.atMs)
    .map(
      ({ atMs, text, times }) =>
        `${(atMs - beganMs).toFixed(1).padStart(9)}  ${text}${times > 1 ? ` ×${times}` : ''}\n`,
    )
    .join('');
}

/** Formats a message without the fields that say nothing. */
function shown(value: unknown, names: Map<string, string>): string {
  if (value instanceof Uint8Array) return shownBytes(value);
  if (Array.isArray(value)) return `[${value.map((item) => shown(item, names)).join(', ')}]`;
  if (typeof value === 'object' && value !== null) {
    const fields = Object.entries(value)
      .filter(([name, inner]) => !counting.has(name) && !saysNothing(inner))
      .map(([name, inner]) => `${name}: ${shown(inner, names)}`);
    return `{${fields.join(', ')}}`;
  }
  if (typeof value !== 'string' || !uuid.test(value)) return String(value);
  if (!names.has(value)) names.set(value, `id-${names.size + 1}`);
  return names.get(value)!;
}

const noValues: readonly unknown[] = [null, '', -1, -1n, 0x7fff_ffff_ffff_ffffn];

/** Whether a value is empty or means none, or contains only such values. */
function saysNothing(value: unknown): boolean {
  if (noValues.includes(value)) return true;
  if (value instanceof Uint8Array) return value.byteLength === 0;
  if (Array.isArray(value)) return value.length === 0;
  return typeof value === 'object' && value !== null && Object.values(value).every(saysNothing);
}

function shownBytes(bytes: Uint8Array): string {
  const batches = parseBatches(bytes, { tolerant: true });
  const ranges = batches.map(
    ({ baseOffset, lastOffsetDelta, partitionLeaderEpoch }) =>
      `${baseOffset}..${baseOffset + BigInt(lastOffsetDelta)} of epoch ${partitionLeaderEpoch}`,
  );
  return ranges.length > 0 ? `records ${ranges.join(', ')}` : `${bytes.byteLength} bytes`;
}
