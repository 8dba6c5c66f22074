import { defineCase } from '../../case.ts';
import {
  everyLegacyShape,
  joinPieces,
  type Piece,
  plantSegments,
  recordsOfPieces,
} from '../../testkit/files/legacy-segments.ts';
import { readEndOffset, wallClock } from '../../testkit/records/appends.ts';
import { batch, contents, flipBit, records } from '../../testkit/records/batches.ts';
import { expectEndOffset } from '../../testkit/records/log-contents.ts';
import { joinBytes } from '../../wire/bytes.ts';

/**
 * Which part of the log gets a flipped bit, and at which byte: in a value, in the checksum or in the
 * timestamp.
 */
const damages: readonly { readonly piece: number; readonly at: (piece: Piece) => number }[] = [
  { piece: 1, at: ({ bytes }) => bytes.length - 2 },
  { piece: 3, at: () => 13 },
  { piece: 6, at: () => 20 },
];

export default defineCase({
  id: 'legacy/old-recovery',
  why: 'Recovery has to verify the checksums of formats 0 and 1 as well.',
  checks: ['OLD-024', 'OLD-027'],
  needs: ['dataDir', 'restart'],
  destructive: true,
  sharesFaults: true,
  minEvidence: { recovered: 5 },

  async run(context) {
    // Kill the broker, and give it segments with 19 messages of formats 0 and 1. Some have a flipped bit, one
    // is truncated, and one ends with an unknown format. Recovery must keep the records before the damage.
    const { client, expect, evidence, topicName } = context;
    const now = await wallClock(client);
    const pieces = everyLegacyShape(now);
    const segments = new Map<string, Uint8Array>();
    const kept = new Map<string, readonly Piece[]>();
    for (const { piece, at } of damages) {
      const topic = topicName(`piece-${piece}`);
      const damaged = { ...pieces[piece]!, bytes: flipBit(pieces[piece]!.bytes, at(pieces[piece]!), 1) };
      segments.set(topic, joinPieces([...pieces.slice(0, piece), damaged, ...pieces.slice(piece + 1)]));
      kept.set(topic, pieces.slice(0, piece));
    }
    const torn = topicName('torn');
    segments.set(torn, joinPieces(pieces).slice(0, -3));
    kept.set(torn, pieces.slice(0, -1));
    const strange = topicName('strange');
    const unknown = batch(records(1, now), { baseOffset: 19n, magic: 3, partitionLeaderEpoch: 0 });
    segments.set(strange, joinBytes([joinPieces(pieces), unknown]));
    for (const topic of segments.keys()) await client.createTopic(topic);
    await plantSegments(context, 'kill', segments);
    await context.eachExample(kept, async ([topic, before]) => {
      const seen = contents(await client.fetchAll(topic, 0));
      expect('OLD-024', seen, `records of ${topic}`).equals(recordsOfPieces(before));
      await expectEndOffset(context, 'OLD-024', topic, BigInt(recordsOfPieces(before).length));
      evidence('recovered');
    });
    const { batches } = await client.fetch(strange, 0, 0n);
    expect('OLD-027', contents(batches), 'records before a batch of format 3').equals(
      recordsOfPieces(pieces),
    );
    const end = await readEndOffset(client, strange);
    expect('OLD-027', end, 'end of the log with a batch of format 3').oneOf([19n, 20n], 'AMB-OLD-1');
    evidence('recovered');
  },
});
