import { expect, test } from 'vitest';
import { withoutWording } from './case-wording.ts';

const inTemplate = (text, name) => `expect("A-1",v,\`${text} \${${name}}\`).equals(0)`;

test.each([
  ['({id:"a/b",why:"Old."})', '({id:"a/b",why:"New."})'],
  ['({name:"m",why:"Old.",checks})', '({name:"m",why:"New.",checks})'],
  ['expect2("A-1",v,"answer").equals(0)', `expect2("A-1",v,'the "response"').equals(0)`],
  ['context.untestable(a?"old":"x")', 'context.untestable(a?"new":"y")'],
  [inTemplate('answer', 'n'), inTemplate('response', 'n')],
])('ignores a reworded description: %s', (before, after) => {
  expect(withoutWording(after)).toBe(withoutWording(before));
});

test.each([
  ['expect("A-1",v,"x").equals("a")', 'expect("A-1",v,"x").equals("b")'],
  ['expect("A-1","a","x")', 'expect("A-1","b","x")'],
  ['expect("A-1",v,"x")', 'expect("A-2",v,"x")'],
  ['expect("A-1",v,read("a"))', 'expect("A-1",v,read("b"))'],
  ['send({why:"a"})', 'send({why:"b"})'],
  [inTemplate('x', 'n'), inTemplate('x', 'm')],
])('keeps every other change: %s', (before, after) => {
  expect(withoutWording(after)).not.toBe(withoutWording(before));
});
