import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { replicationLayout } from './layout.ts';
import { checkReplication, smallBounds } from './model.ts';
import { currentRules } from './rules.ts';
import { sentenceOf, stateLines } from './sentences.ts';
import { initialState, invariants, type State, setOf } from './state.ts';
import { type Variant, variants } from './variants.ts';

const { 'kip-320': current, ...broken } = variants;

describe('the model of replication', () => {
  it('keeps committed records with the rules of KIP-320 in each of 123,311 states', () => {
    const { states, levels, broken, isComplete } = checkReplication({ ...current, holds: invariants });
    // The same numbers as TLC has for the TLA+ model.
    expect({ states, levels, broken, isComplete }).toEqual({
      states: 123_311,
      levels: 26,
      broken: {},
      isComplete: true,
    });
  });

  it.each<[string, Variant]>(Object.entries(broken))(
    'finds the shortest counterexample of %s',
    (_, variant) => {
      const found = checkReplication(variant).broken;
      const steps = Object.fromEntries(Object.entries(found).map(([name, { length }]) => [name, length]));
      expect(steps).toEqual(variant.steps);
    },
  );

  it('tells a counterexample in sentences', () => {
    const steps = checkReplication(variants['before-kip-101']).broken.StrongIsr!;
    expect([...steps.map(sentenceOf), ...stateLines(steps.at(-1)!.state)]).toMatchInlineSnapshot(`
      [
        "The controller elects broker 1: epoch 0, leader 1, ISR {1,2,3}.",
        "The controller considers broker 2 failed: epoch 1, leader 1, ISR {1,3}.",
        "Broker 1 learns that it leads in epoch 1 with ISR {1,3}.",
        "Broker 3 learns that it follows broker 1 in epoch 0, and truncates its log to nothing.",
        "Broker 1 appends record a at offset 0.",
        "Broker 3 fetches record a from broker 1.",
        "Broker 1 commits record a: high watermark 1.",
        "Broker 3 learns that it follows broker 1 in epoch 1, and truncates its log to nothing.",
        "broker 1 leads in epoch 1, may be elected, log [a of epoch 1], high watermark 1",
        "broker 2 has no leader, may not be elected, log [], high watermark 0",
        "broker 3 follows broker 1 in epoch 1, may be elected, log [], high watermark 0",
      ]
    `);
  });

  it('ends at the limit of states', () => {
    const { states, isComplete } = checkReplication({ rules: currentRules, mostStates: 1_000 });
    expect(isComplete).toBe(false);
    expect(states).toBeLessThan(1_100);
  });
});

/** States that random steps lead to. */
const reachable = fc.array(fc.nat(), { maxLength: 30 }).map((choices) => {
  let state = initialState(smallBounds);
  for (const choice of choices) {
    const next: State[] = [];
    for (const rule of Object.values(currentRules)) rule(state, (each) => next.push(each), smallBounds);
    state = next[choice % Math.max(1, next.length)] ?? state;
  }
  return state;
});

describe('the layout of a state', () => {
  it('gives back the state that was packed', async () => {
    const { words, pack, unpack } = replicationLayout(smallBounds, false);
    await fc.assert(
      fc.property(reachable, (state) => {
        const packed = new Uint32Array(words);
        pack(state, packed);
        expect(unpack(packed)).toEqual(state);
      }),
    );
  });

  it('is the same for states that differ in the names of replicas', async () => {
    const { words, pack } = replicationLayout(smallBounds);
    await fc.assert(
      fc.property(reachable, fc.constantFrom([1, 0, 2], [1, 2, 0], [2, 1, 0]), (state, names) => {
        const [one, other] = [new Uint32Array(words), new Uint32Array(words)];
        pack(state, one);
        pack(renamed(state, names), other);
        expect(other).toEqual(one);
      }),
    );
  });
});

/** Replica n becomes `names[n]`. */
function renamed(state: State, names: readonly number[]): State {
  const leadership = <T extends State['controller']>(known: T): T => ({
    ...known,
    leader: names[known.leader] ?? known.leader,
    isr: setOf(names.filter((_, at) => (known.isr >> at) & 1)),
  });
  return {
    ...state,
    controller: leadership(state.controller),
    requests: state.requests.map(leadership),
    replicas: names.map((_, at) => leadership(state.replicas[names.indexOf(at)]!)),
  };
}
