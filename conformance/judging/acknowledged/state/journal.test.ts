import { expect, test } from 'vitest';
import { ScriptedCluster } from '../scripted-cluster.ts';

test('a journal that is asked all the time frees old frames, except those of a contradiction', () => {
  const script = new ScriptedCluster();
  const { journal } = script;
  const eventOf = (frames) => journal.decodedOf(frames).events[0].event;
  const written = eventOf(script.acknowledges(1, 't', 0, 'old'));
  const replaced = eventOf(script.serves(1, 't', 0, 'new'));

  const large = Array.from({ length: 18 }, (_, at) =>
    eventOf(script.acknowledges(1, 'large', at, 'x'.repeat(1024 * 1024))),
  );
  const hasFrames = [written, replaced, large[0], large.at(-1)].map(({ frames }) => frames !== undefined);
  expect(hasFrames).toEqual([false, true, false, true]);
});
