/**
 * Goal: each chapter shows a picture and an example before its rules, and the pictures on disk are those of
 * the generator.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { bytes } from './drawing/bytes.ts';
import { wrapped } from './drawing/svg.ts';
import { pictureFiles } from './index.ts';

const folder = new URL('../../spec/text/', import.meta.url);
const chapters = readdirSync(folder).filter((name) => /^\d.*\.md$/.test(name));
const textOf = (chapter) => readFileSync(new URL(chapter, folder), 'utf8');
const picturesIn = (text) =>
  [...text.matchAll(/!\[[^\]]{20,}\]\(pictures\/([^)]+)\)/g)].map(([, name]) => name);

test.each(chapters)('%s has a described picture and an example before its first requirement', (chapter) => {
  const [beginning] = textOf(chapter).split('{{');
  const [, example = ''] = beginning.split('\n## An example\n');
  expect(picturesIn(beginning)).not.toEqual([]);
  expect(example.split('\n## ')[0], 'the example names a requirement').toMatch(/[A-Z]{3,5}-\d{3}/);
});

test('the chapters show exactly the pictures that are generated and on disk', () => {
  const shown = [...new Set(chapters.flatMap((chapter) => picturesIn(textOf(chapter))))].sort();
  expect([...pictureFiles().keys()].map((path) => path.split('/').at(-1)).sort()).toEqual(shown);
  expect(readdirSync(new URL('pictures/', folder)).sort()).toEqual(shown);
});

test('a word that does not fit and fields that miss a byte are refused', () => {
  expect(() => wrapped('STALE_CONTROLLER_EPOCH', 60)).toThrow('wider than its place');
  expect(() => bytes(Buffer.alloc(5), [[4, 'length', 'plain']])).toThrow('the fields have 4 bytes');
});
