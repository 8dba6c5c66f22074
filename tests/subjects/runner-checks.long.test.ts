/** Gives the runner the answers in spec/runner-checks, each of which it must accept, fail or reject. */

import { globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { stdioAdapter } from '../../adapters/stdio/stdio-adapter.ts';
import { judge } from '../../conformance/judging/verdict/attempt.ts';
import { defineLibraryCase } from '../../conformance/other-subjects/library-cases/library-case.ts';
import type { RecordedExample } from '../../conformance/other-subjects/library-cases/recorded-examples.ts';
import { executeOnLibrary } from '../../conformance/runner/other-subjects/library-attempt.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { quoted } from '../../spec/protocol/shell-word.ts';

interface RunnerCheck {
  readonly example: RecordedExample;
  readonly line: string;
}

const folder = join(import.meta.dirname, '../../spec/runner-checks');
const verdicts = { pass: 'pass', fail: 'fail', reject: 'harness-fault' } as const;
const claims = { profiles: ['protocol', 'disk', 'apache'], release: newestRelease } as const;

/** Answers hello, and then the line, in which 1 stands for the id of the request. */
const program = `require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { id, operation } = JSON.parse(line);
  const ok = { protocol: 1, name: 'x', version: '1', operations: [process.env.OPERATION] };
  console.log(operation === 'hello' ? JSON.stringify({ id, ok }) : process.env.LINE.replace('"id":1', '"id":' + id));
});`;

test.each(globSync('*/*.json', { cwd: folder }).sort())('%s', async (file) => {
  const { example, line } = JSON.parse(readFileSync(join(folder, file), 'utf8')) as RunnerCheck;
  const { operation, args, ok, requirement } = example;
  const words = [
    `OPERATION=${operation}`,
    `LINE=${quoted(line)}`,
    'exec',
    process.execPath,
    '-e',
    quoted(program),
  ];
  const options = { seed: 1, allowRemote: [], workDirectory: '', progress: () => undefined };
  const subject = await stdioAdapter.open(`stdio:${words.join(' ')}`, options);
  const definition = defineLibraryCase({
    id: example.case,
    why: basename(file),
    checks: [requirement],
    operations: [],
    async run({ answers, errorOf, expect: check }) {
      if (!example.error) return await answers(requirement, operation as never, args as never, ok as never);
      const code = await errorOf(operation as never, args as never);
      check(requirement, code, 'the error').holds((found) => found !== undefined, 'an error');
    },
  });
  const { trace } = await executeOnLibrary({ definition, axis: {}, subject, directory: '' });
  await subject.stop();
  expect(judge(definition, trace, claims).verdict).toBe(verdicts[dirname(file) as keyof typeof verdicts]);
});
