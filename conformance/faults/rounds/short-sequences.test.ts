import { describe, expect, test } from 'vitest';
import { chanceOf } from '../../driver/chance.ts';
import { boundaryFaults } from '../../driver/subject/boundary-faults.ts';
import { boundaryNames, boundaryRow } from './boundary-table.ts';
import { roundValues } from './round.ts';
import type { AnyRound } from './sequence.ts';
import { drawShortSequence, shortSequences } from './short-sequences.ts';

type Subject = Parameters<typeof drawShortSequence>[0];

interface Design {
  readonly hasIsr: boolean;
  readonly linksCarryMetadata: boolean;
  readonly kinds: readonly string[];
}

/** Draws all sequences, each with its own seed. */
function drawAll({ hasIsr, linksCarryMetadata, kinds }: Design, seed: number): AnyRound[] {
  const design = { offeredFaults: kinds.map((kind) => ({ kind })) };
  const cluster = { nodes: [1, 2, 3], design, linksCarryMetadata, avoidsKnownBug: () => false };
  const subject = { cluster, offers: () => true, enforces: () => hasIsr } as unknown as Subject;
  return shortSequences.flatMap((each) => drawShortSequence(subject, each, chanceOf(seed, each)));
}

const boundariesIn = (rounds: readonly AnyRound[]): string[] =>
  rounds.flatMap((round) => ('fault' in round ? round.fault : []));

const ofNodes = Object.entries(boundaryFaults).flatMap(([kind, { boundary }]) =>
  boundary === 'peer' || boundary === 'disk' ? kind : [],
);
const ofServices = ['lost-responses', 'held-bytes', 'silent-connections', 'file-event'];

describe.each([1, 2, 3, 4, 5])('with the seed %i the short sequences', (seed) => {
  test.each([
    ['an ISR', { hasIsr: true, linksCarryMetadata: true, kinds: ofNodes }, 12],
    ['ZooKeeper', { hasIsr: true, linksCarryMetadata: false, kinds: [...ofNodes, ...ofServices] }, 12],
    ['Raft', { hasIsr: false, linksCarryMetadata: true, kinds: ofNodes }, 24],
    ['shared storage', { hasIsr: false, linksCarryMetadata: false, kinds: ofServices }, 24],
  ])('have every kind of fault, and enough rounds, for a design with %s', (_, design, least) => {
    const rounds = drawAll(design, seed);
    const kinds = rounds.flatMap((round) => ('how' in round ? round.how : []));
    expect(new Set(kinds)).toEqual(new Set(roundValues.how));
    expect(rounds.length).toBeGreaterThanOrEqual(least);
  });

  test('have the early faults of services, and none twice, for a design without an ISR', () => {
    const injected = boundariesIn(
      drawAll({ hasIsr: false, linksCarryMetadata: false, kinds: ofServices }, seed),
    );
    const early = boundaryNames.filter((name) => boundaryRow(name).isEarly && ofServices.includes(name));
    expect(injected).toEqual(expect.arrayContaining(early));
    expect(injected).toHaveLength(new Set(injected).size);
  });

  test('interrupt the transfer to a lagging node on Raft', () => {
    const kinds = ofNodes.filter((kind) => kind !== 'torn-append');
    const injected = boundariesIn(drawAll({ hasIsr: false, linksCarryMetadata: true, kinds }, seed));
    expect(injected).toContain('kill-in-catch-up');
  });
});
