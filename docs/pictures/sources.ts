/**
 * The data of pictures that comes from Apache Kafka: bytes of fixtures, and recordings.
 *
 * Errors  an unknown fixture, recording or step throws.
 */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import type { Recorded } from '../../conformance/runner/node-traffic/compare.ts';
import { recordingsFolder } from '../../conformance/runner/node-traffic/page.ts';
import { type SequenceRow, sequence } from './drawing/sequence.ts';
import type { Drawing } from './drawing/svg.ts';

const read = (path: string): Buffer => readFileSync(new URL(`../../${path}`, import.meta.url));

export function fixture(file: string, id: string): Buffer {
  const lines = gunzipSync(read(`spec/fixtures/${file}.ndjson.gz`))
    .toString()
    .split('\n');
  const line = lines.find((one) => one.includes(`"id":"${id}"`));
  if (line === undefined) throw new Error(`${file} has no fixture ${id}`);
  return Buffer.from((JSON.parse(line) as { hex: string }).hex, 'hex');
}

/**
 * The first step of a recording in ZooKeeper mode. A request that changes nothing because it repeats another
 * is left out.
 */
export function firstStepOf(recording: string): Drawing {
  const { apache } = JSON.parse(read(`${recordingsFolder}/zk/${recording}.json`).toString()) as Recorded;
  const [first] = apache;
  if (first === undefined) throw new Error(`the recording ${recording} has no step`);
  const rows = first.events
    .filter(({ what }) => !what.endsWith('STALE_CONTROLLER_EPOCH'))
    .filter((told, at, all) => all.findIndex(({ to, what }) => to === told.to && what === told.what) === at)
    .map(({ from, to, what }): SequenceRow => [from, to, what.replace(' ⇒ accepted', '')]);
  return sequence(['broker 1', 'broker 2', 'broker 3', 'ZooKeeper'], [first.step, ...rows]);
}
