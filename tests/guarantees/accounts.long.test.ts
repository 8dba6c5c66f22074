/** The accounts of ten mistakes of replicated brokers, on processes that the example subject file starts. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Permits } from '../../conformance/driver/permits.ts';
import type { Report } from '../../conformance/judging/report.ts';
import { readMutants } from '../../conformance/mutants/source/catalogue.ts';
import { accountLines } from '../../conformance/reports/account-text.ts';
import { mutantEnvironment } from '../support/mutant-processes.ts';
import { everyNth } from '../support/sim-run.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const cwd = join(import.meta.dirname, '../..');
const folder = folderOfFile('ktck-accounts-');
const clusters = new Permits(3);

const lost = /offset \d+ (is missing|again)|at offset \d+, not/;

/** The mutant, its fault, the marked line of the node that has had this fault, and the contradiction. */
const mistakes = [
  ['GUA-018-a', 'is killed', 'contradicted', lost],
  ['GUA-015-a', 'is killed', 'contradicted', lost],
  ['GUA-016-a', 'is killed', 'contradicted', lost],
  ['GUA-016-c', 'is killed', 'contradicted', lost],
  ['GUA-017-a', 'is paused', 'contradiction', lost],
  ['GUA-020-a', 'is killed', 'contradicted', /the batch of offset \d+ again/],
  ['GUA-022-a', 'is killed', 'contradicted', /as the latest offset, after \d+/],
  ['GUA-023-a', 'is killed', 'contradicted', /second leader in epoch/],
  ['GUA-030-a', 'is killed', 'contradicted', /no committed offset/],
  ['GUA-037-a', 'is killed', 'contradicted', /which was aborted/],
] as const;

test.concurrent.each(everyNth(5, mistakes))(
  'the account of %s names the node that %s, and the first contradiction',
  async (id, fault, markOfVictim, contradiction) => {
    const mutant = readMutants().find((each) => each.id === id)!;
    const out = join(folder, id);
    const words = [
      ...[
        'cli/ktck.ts',
        'run',
        '--subject',
        'examples/cluster/ktck.subject.yaml',
        '--select',
        mutant.killedBy,
      ],
      ...['--fail-fast', '--jobs', '1', '--out', out],
      ...['--format', `junit=${out}.xml`, '--format', `markdown=${out}.md`],
    ];
    const env = { ...process.env, ...mutantEnvironment(mutant) };
    const terminal = await clusters.use(
      async () =>
        await new Promise<string>((resolve) =>
          execFile(process.execPath, words, { cwd, env }, (_, stdout, stderr) => resolve(stdout + stderr)),
        ),
    );

    const { cases }: Report = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'));
    const evidence = cases.flatMap((result) => result.evidence);
    const { lines = [] } =
      evidence.find(({ account }) => account?.reqs.includes(mutant.requirement))?.account ?? {};
    expect(lines.find(({ mark }) => mark === 'contradiction')?.text ?? '', terminal).toMatch(contradiction);
    const victim = lines.find(({ mark }) => mark === markOfVictim)!.who;
    expect(lines, terminal).toContainEqual(expect.objectContaining({ who: victim, text: fault }));
    expect(accountLines({ evidence }, mutant.requirement).length).toBeLessThanOrEqual(15);
    const files = [`${out}.xml`, `${out}.md`, join(out, 'report.html')].map((path) =>
      readFileSync(path, 'utf8'),
    );
    for (const text of [terminal, ...files]) expect(text).toContain('first contradiction');
    if (fault === 'is killed') expect(files[2]).toContain('[the process ended by SIGKILL]');
  },
  600_000,
);
