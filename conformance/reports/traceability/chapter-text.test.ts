/**
 * Goal    a chapter shows title and text of each requirement, from a bare marker as well as from a block that
 *         was filled before.
 * Method  small chapters, filled once and again.
 */
import { describe, expect, it } from 'vitest';
import { must } from '../../../spec/requirements/define.ts';
import { fillMarkers, requirementBlock } from './chapter-text.ts';

const requirement = (text: string) =>
  must({
    title: 'One thing is done',
    text,
    why: 'A reason.',
    profile: 'protocol',
    applies: { modes: ['kraft'], since: '0.8' },
    seenBy: ['wire'],
    source: ['KIP-1'],
  });
const fill = (chapter: string, text: string): string =>
  fillMarkers('a.md', chapter, (id) => requirementBlock(id, requirement(text)));

describe('a chapter', () => {
  it('gets title, text, reason and anchor in place of the marker', () => {
    expect(fill('Before.\n\n{{AAA-001}}\n\nAfter.\n', 'A broker\n  MUST do one thing.')).toBe(
      [
        'Before.\n',
        '<!-- {{AAA-001}} -->',
        '> <a id="AAA-001"></a>**AAA-001 · One thing is done** · MUST, profile `protocol`',
        '>',
        '> A broker MUST do one thing.',
        '>',
        '> *Reason:* A reason.',
        '<!-- end -->\n',
        'After.\n',
      ].join('\n'),
    );
  });

  it('is replaced block by block when a text changes', () => {
    const chapter = '{{AAA-001}}\n{{AAA-002}}\n\nAfter.';
    const before = fill(chapter, 'A broker MUST do one thing.');
    expect(fill(before, 'A broker MUST do one thing.')).toBe(before);
    expect(fill(before, 'A broker MUST do another thing.')).toBe(
      fill(chapter, 'A broker MUST do another thing.'),
    );
  });

  it('shows the text as it is written, whatever it would mean in Markdown', () => {
    const filled = fill('{{AAA-001}}', `A broker MUST ignore <name>.tmp ${'- '.repeat(100)}.`);
    expect(filled).toContain('\\<name>.tmp');
    expect(filled).not.toMatch(/^> - /m);
  });

  it.each([
    ['a marker within a line', 'See {{AAA-001}}.', /^a\.md:1: .* line of its own/],
    [
      'a last block without its end',
      'A.\n<!-- {{AAA-001}} -->\n> text\n\nProse.',
      /^a\.md:2: .* no <!-- end/,
    ],
    [
      'a block that runs into the next',
      '<!-- {{AAA-001}} -->\n> text\n{{AAA-002}}\n<!-- end -->',
      /^a\.md:1: /,
    ],
  ])('with %s is refused', (_, chapter, message) => {
    expect(() => fill(chapter, 'A broker MUST do one thing.')).toThrow(message);
  });
});
