/**
 * Goal    the rules of the reference keep every record, and each of them is needed or covered by another.
 * Method  searches within the default bounds. Only KTCK_ALL_CASES=1 exhausts all of these.
 */
import { expect, test } from 'vitest';
import { checkDurability, defaultBounds } from './model.ts';
import { referenceRules } from './rules.ts';
import { stepText } from './sentences.ts';
import { invariants } from './state.ts';
import { durabilityVariants } from './variants.ts';

const { CompleteCandidates, CompleteLeader } = invariants;
const small = [
  { replicas: 2, records: 2, changes: 3, crashes: 1 },
  { replicas: 3, records: 1, changes: 2, crashes: 1 },
];
const deeper = { replicas: 3, records: 1, changes: 3, crashes: 0 };
const { reference: _, ...others } = durabilityVariants;
const changed = Object.entries(others);

test.each(process.env.KTCK_ALL_CASES ? defaultBounds : small)(
  'the reference keeps every record: %j',
  { timeout: 180_000 },
  (bounds) => {
    const { isComplete, broken } = checkDurability({}, bounds);
    expect([isComplete, Object.keys(broken)]).toEqual([true, []]);
  },
);

test.each(changed.filter(([, { coveredBy }]) => !coveredBy))(
  '%s has a counterexample',
  { timeout: 180_000 },
  (_, { changedRules }) => {
    const isBroken = (bounds) =>
      checkDurability(changedRules, bounds, { CompleteCandidates }).broken.CompleteCandidates?.map(stepText);
    expect([...small, deeper].some(isBroken)).toBe(true);
  },
);

test.each(changed.filter(([, { coveredBy }]) => coveredBy))(
  '%s changes nothing while its covering rule holds',
  { timeout: 180_000 },
  (_, { changedRules, coveredBy }) => {
    const statesWith = (rules) => checkDurability(rules, small[0]).states;
    expect(statesWith(changedRules)).toBe(statesWith({}));
    expect(checkDurability({ ...changedRules, [coveredBy]: false }, small[0]).broken).toHaveProperty(
      'CompleteCandidates',
    );
  },
);

test('a leader that takes its ISR from the response loses a record when the minimum is raised', () => {
  const { broken } = checkDurability({ takesIsrFromMetadata: false }, defaultBounds[0], { CompleteLeader });
  expect(broken.CompleteLeader.map(({ rule }) => rule).sort()).toEqual(
    [
      'begins',
      'changesMinimum',
      'appends',
      'proposesRemoval',
      'accepts',
      'appliesResponse',
      'commits',
      'fences',
      'elects',
    ].sort(),
  );
});

test('every rule has a variant', () => {
  const switched = new Set(changed.flatMap(([, { changedRules }]) => Object.keys(changedRules)));
  expect(switched).toEqual(new Set(Object.keys(referenceRules)));
});
