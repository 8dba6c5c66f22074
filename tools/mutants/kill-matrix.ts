/**
 * The kill matrix as a page: for every mutant, whether its own case fails on it, and which others do.
 *
 * Shape   `npm run update` writes the page for today's mutants, from the record of the killed ones and from `kill-matrix.json`, which a whole run
 *         writes.
 * Units   precision counts cases: a mutant is precise when at most five others than its own notice it.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import type { Mutant } from '../../adapters/reference/mutant-adapter.ts';
import { currentCommit } from '../../conformance/ledger/measured-commit.ts';
import type { KillResult } from './kill-result.ts';
import { readRecord } from './mutant-selection.ts';

/** Precise: at most this many other cases notice it too. */
const preciseUpTo = 5;

/** A mutant with its result. */
export interface Outcome {
  readonly mutant: Mutant;
  readonly result: KillResult;
}

/** How many are killed, and how many of them precisely. */
export function summary(outcomes: readonly Outcome[]): string[] {
  const killed = outcomes.filter(({ result }) => result.killed).length;
  const ordinary = outcomes.filter(({ mutant }) => !mutant.fundamental);
  const precise = ordinary.filter(({ result }) => result.disturbed <= preciseUpTo).length;
  return [
    `${killed} of ${outcomes.length} mutants are killed by their own case.`,
    `${precise} of ${ordinary.length} that are not marked fundamental disturb at most ${preciseUpTo} other cases.`,
  ];
}

/** The cases besides its own that fail on each mutant: their number, and the first four. */
interface Measured {
  readonly commit: string;
  readonly others: Readonly<Record<string, { readonly count: number; readonly some: readonly string[] }>>;
}

const measuredFile = new URL('../../docs/generated/kill-matrix.json', import.meta.url);

export function recordOthers(outcomes: readonly Outcome[]): void {
  const others = outcomes.map(({ mutant, result }) => {
    const some = result.killers.filter((id) => id !== mutant.killedBy).slice(0, 4);
    return [mutant.id, { count: result.disturbed, some }] as const;
  });
  const measured: Measured = { commit: currentCommit(), others: Object.fromEntries(others) };
  writeFileSync(measuredFile, `${JSON.stringify(measured)}\n`);
}

/** The page `docs/generated/kill-matrix.md`. */
export function killMatrixPage(mutants: readonly Mutant[]): string {
  const { commit, others } = JSON.parse(readFileSync(measuredFile, 'utf8')) as Measured;
  const killed = readRecord();
  const row = ({ id, requirement, killedBy, fundamental = '' }: Mutant): string => {
    const { count, some = [] } = others[id] ?? {};
    const which = some.join(', ') + (count! > some.length ? ` and ${count! - some.length} more` : '');
    return `| \`${id}\` | ${requirement} | ${killedBy} | ${id in killed ? '✓' : '**not seen**'} | ${count ?? ''} | ${which} | ${fundamental} |`;
  };
  return `# Kill matrix

${mutants.filter(({ id }) => id in killed).length} of ${mutants.length} mutants are killed by their own case, in the simulator. Each was written beside its case, so this shows
that the case can fail, not how many unknown bugs the cases find.

\`npm run mutants -- --write\` also runs all other cases on each mutant, with the first value of each axis. That was measured at commit ${commit}
for ${mutants.filter(({ id }) => id in others).length} of them; the cells of newer mutants are empty.

| mutant | requirement | its case | its case fails | other cases that fail | which | why so many |
|---|---|---|---|--:|---|---|
${mutants.map(row).join('\n')}
`;
}
