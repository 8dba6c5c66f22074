import { expect, test } from 'vitest';
import { lastingAnswers } from './lasting-answers.ts';

const client = {};
const answerOf = (at) => (node, actual) => ({
  client,
  question: { what: 'the offset', at, expected: 7 },
  node,
  actual,
  isFinal: true,
});
const ofCoordinator = answerOf({ keyType: 'group', key: 'g' });
const ofBroker = answerOf('broker');

test.each([
  ['the same node', ofCoordinator(1, 7)],
  ['a new coordinator', ofCoordinator(2, 7)],
])('a right answer of %s clears a wrong one', (_, answer) => {
  expect(lastingAnswers([ofCoordinator(1, -1)], [answer])).toEqual([]);
});

test('a wrong answer outlasts an attempt without an answer, but is not final then', () => {
  expect(lastingAnswers([ofCoordinator(1, -1)], [ofCoordinator()])).toMatchObject([
    { node: 1, actual: -1, isFinal: false },
  ]);
});

test('a wrong answer lasts if another node repeats it', () => {
  expect(lastingAnswers([ofCoordinator(1, -1)], [ofCoordinator(2, -1)])).toMatchObject([{ node: 2 }]);
});

test('a wrong answer takes the place of a missing one', () => {
  expect(lastingAnswers([ofCoordinator()], [ofCoordinator(2, -1)])).toMatchObject([{ actual: -1 }]);
});

test('only the broker itself clears its answer to a question for each broker', () => {
  expect(lastingAnswers([ofBroker(1, -1)], [ofBroker(2, 7)])).toMatchObject([{ node: 1 }]);
  expect(lastingAnswers([ofBroker(1, -1)], [ofBroker(1, 7), ofBroker(2, 7)])).toEqual([]);
});
