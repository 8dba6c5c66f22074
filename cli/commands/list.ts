/**
 * `ktck list [cases|library|client|requirements|features|mutants|failures]`: lists the cases that a selection
 * would run on a broker, a library or a client; the requirements, features or mutants; or the entries of a
 * report, which are its failures grouped by cause.
 */
import { Argument, Command } from 'commander';
import { asTyped, commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import { caseIndex, type OperationsOutline } from '../../conformance/runner/case-index.ts';
import { BadSelection, levelOf, selectCases } from '../../conformance/runner/selection.ts';
import { outlineSuite } from '../../conformance/runner/suite.ts';
import { featureOf, featureOfCase, features } from '../../spec/features/index.ts';
import { type RequirementId, requirementIds, requirements } from '../../spec/requirements/index.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { withOwnCases } from '../io/cases-flag.ts';
import { addSelection, type SelectionFlags, selectionOf } from '../run/selection-flags.ts';

type ListFlags = SelectionFlags & { json?: boolean; report?: string };

const examples = `
Examples:
  ktck list
  ktck list failures
  ktck list cases --select 'produce/*' --level must
  ktck list features
  ktck list library
  ktck list mutants --req GUA-014
  ktck list requirements --json

Each line of a case: level, id, requirements, and in brackets what it needs. ×NAME is a parameter: the case runs once for each of its values.
Each line of a mutant: its id, a case that finds it, and the title of the requirement that it violates. Run one with \`ktck run builtin:mutant/ID --select CASE\`.
Each line of a failure: the number of its entry for explain, repro and verify, its harm, requirement and title, and how many tests show it.`;

export function listCommand(): Command {
  const what = new Argument(
    '[what]',
    'cases for brokers, for a library, for a client; requirements; features; mutants; or the failures of a report',
  )
    .choices(['cases', 'library', 'client', 'requirements', 'features', 'mutants', 'failures'])
    .default('cases');
  return addSelection(
    withOwnCases(new Command('list'))
      .description('list cases, requirements, features, mutants or failures')
      .addArgument(what),
  )
    .option('--report <dir>', 'for failures: their report (default: the one that was written last)')
    .option('--json', 'print one JSON document instead of lines')
    .addHelpText('after', commandsAsTyped(examples))
    .action(async (kind: string, flags: ListFlags) => {
      if (flags.report !== undefined && kind !== 'failures')
        throw new CommandError(exitCodes.usage, `--report is only for ${asTyped('ktck list failures')}.`);
      if (kind === 'failures') await listFailures(flags);
      else if (kind === 'requirements') await listRequirements(flags);
      else if (kind === 'features') await listFeatures(flags);
      else if (kind === 'mutants') await listMutants(flags);
      else if (kind === 'library') listWithOperations(caseIndex.libraries, flags);
      else if (kind === 'client') listWithOperations(caseIndex.clients, flags);
      else await listCases(flags);
    });
}

/** Prints the entries of a report. Only they go to standard output. */
async function listFailures({ json, report, select, skip, req, level = [] }: ListFlags): Promise<void> {
  if ([select, skip, req, level].flat().length > 0)
    throw new CommandError(
      exitCodes.usage,
      `${asTyped('ktck list failures')} prints all entries: leave out --select, --skip, --req and --level.`,
    );
  const { entriesIn } = await import('../run/numbered-entries.ts');
  const { entryLines, entryList } = await import('../../conformance/reports/entry-list.ts');

  const { folder, entries: all } = entriesIn(report);
  const entries = entryList(all);
  if (json) return void process.stdout.write(`${JSON.stringify(entries, null, 2)}\n`);
  for (const line of entryLines(entries)) process.stdout.write(`${line}\n`);
  process.stderr.write(
    `${folder} has ${entries.length || 'no'} ${entries.length === 1 ? 'entry' : 'entries'}.\n`,
  );
}

async function listCases(flags: ListFlags): Promise<void> {
  const cases = selectCases(await outlineSuite(), selectionOf(flags));
  const rows = cases.map((definition) => ({
    id: definition.id,
    level: levelOf(definition),
    feature: featureOfCase(definition.checks)?.id,
    checks: definition.checks,
    needs: definition.needs ?? [],
    axes: Object.keys(definition.axes ?? {}),
    destructive: definition.destructive ?? false,
    why: definition.why,
  }));
  if (flags.json) return void process.stdout.write(`${JSON.stringify(rows, null, 2)}\n`);
  for (const row of rows) {
    const notes = [
      ...row.needs,
      ...row.axes.map((axis) => `×${axis}`),
      ...(row.destructive ? ['destructive'] : []),
    ];
    const suffix = notes.length > 0 ? `  (${notes.join(', ')})` : '';
    process.stdout.write(`${row.level.padEnd(6)} ${row.id.padEnd(48)} ${row.checks.join(' ')}${suffix}\n`);
  }
}

/** Prints the selected cases for libraries or clients, with the operations that they need. */
function listWithOperations(cases: readonly OperationsOutline[], flags: ListFlags): void {
  const rows = selectCases(cases, selectionOf(flags)).map((definition) => ({
    id: definition.id,
    level: levelOf(definition),
    checks: definition.checks,
    operations: [...definition.operations, ...(definition.anyOperations ?? [])],
    why: definition.why,
  }));
  if (flags.json) return void process.stdout.write(`${JSON.stringify(rows, null, 2)}\n`);
  for (const { id, level, checks, operations } of rows)
    process.stdout.write(
      `${level.padEnd(6)} ${id.padEnd(48)} ${checks.join(' ')}  (${operations.join(', ')})\n`,
    );
}

/** Returns the requirements that the flags select. A pattern selects those that its cases check. */
async function selectedRequirements({ select, skip, req, level }: SelectionFlags): Promise<RequirementId[]> {
  const unknown = req.find((id) => !Object.hasOwn(requirements, id));
  if (unknown !== undefined) throw new BadSelection(`There is no requirement ${unknown}.`);

  const ids = requirementIds.filter(
    (id) => (req.length === 0 || req.includes(id)) && (level?.includes(requirements[id].level) ?? true),
  );
  if (select.length + skip.length === 0) return ids;
  const all = [...(await outlineSuite()), ...caseIndex.libraries, ...caseIndex.clients];
  const checked = new Set(
    selectCases(all, { select, skip, reqs: [], levels: [] }).flatMap(({ checks }) => checks),
  );
  return ids.filter((id) => checked.has(id));
}

async function listRequirements({ json, ...flags }: ListFlags): Promise<void> {
  const rows = (await selectedRequirements(flags)).map((id) => {
    const { level, profile, title, applies } = requirements[id];
    return { id, level, profile, feature: featureOf(id)?.id, title, ...applies };
  });
  if (json) return void process.stdout.write(`${JSON.stringify(rows, null, 2)}\n`);
  for (const row of rows) {
    process.stdout.write(
      `${row.id.padEnd(9)} ${row.level.padEnd(6)} ${row.profile.padEnd(8)} ${row.title}\n`,
    );
  }
}

/** Prints the features of the selected requirements, in the order in which a broker is built. */
async function listFeatures({ json, ...flags }: ListFlags): Promise<void> {
  const selected = await selectedRequirements(flags);
  const rows = features
    .map(({ areas: _areas, also: _also, ...feature }) => ({
      ...feature,
      requirements: selected.filter((id) => featureOf(id)?.id === feature.id),
    }))
    .filter((row) => row.requirements.length > 0);
  if (json) return void process.stdout.write(`${JSON.stringify(rows, null, 2)}\n`);
  for (const { id, summary } of rows) process.stdout.write(`${id.padEnd(18)} ${summary}\n`);
}

async function listMutants({ json, ...flags }: ListFlags): Promise<void> {
  const selected = new Set<string>(await selectedRequirements(flags));
  const { loadMutants } = await import('../../adapters/reference/mutant-adapter.ts');
  const rows = (await loadMutants())
    .filter(({ requirement }) => selected.has(requirement))
    .map(({ id, requirement, killedBy, file, release }) => ({ id, requirement, killedBy, file, release }));
  if (json) return void process.stdout.write(`${JSON.stringify(rows, null, 2)}\n`);
  for (const { id, requirement, killedBy, release } of rows) {
    const { title } = requirements[requirement as RequirementId];
    const flag = release === undefined ? '' : `  (--release ${release})`;
    process.stdout.write(`${id.padEnd(11)} ${killedBy.padEnd(48)} ${title}${flag}\n`);
  }
}
