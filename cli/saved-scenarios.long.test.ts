/** `ktck run --cases` passes a saved scenario only if it has performed every step. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { endAll, start } from '../tests/support/children.ts';
import { folderOfFile } from '../tests/support/temporary-folder.ts';

const folder = folderOfFile('ktck-saved-');
afterAll(endAll);

const adapter = join(folder, 'adapter.mjs');
const source = new URL('../tests/support/one-file-log.ts', import.meta.url);
writeFileSync(
  adapter,
  `import { oneFileLog } from '${source}'; export default oneFileLog({ header: 'LOG1' });`,
);

const deletion = { model: 'topics', steps: [{ do: 'delete', topic: 0, version: 1 }] };
const commit = { model: 'mixed-on-one-broker', steps: [{ do: 'commit', log: 0 }] };
const cut = { model: 'log', steps: [{ do: 'cut-tail', bytes: 1 }] };

test.each([
  [['builtin:reference'], deletion, 0, '1 passed'],
  [['builtin:limited/hides:DeleteTopics'], deletion, 2, 'because the subject does not serve DeleteTopics'],
  [['builtin:limited/hides:OffsetCommit'], commit, 2, 'because the subject does not serve groups'],
  [['--adapter', adapter], cut, 2, 'step 1, cut-tail(bytes: 1), was not performed'],
])('on %j, the scenario %j exits with %i', async (subject, scenario, exitCode, sentence) => {
  const file = join(folder, 'saved.json');
  writeFileSync(file, JSON.stringify({ schemaVersion: 1, ...scenario }));
  const flags = ['--cases', file, '--select', 'own/*', '--out', join(folder, 'report')];
  const { status, stdout, stderr } = await start(['run', ...subject, ...flags]).ended;
  expect(`${stdout}${stderr}`.replace(/\s+/g, ' ')).toContain(sentence);
  expect(status).toBe(exitCode);
});
