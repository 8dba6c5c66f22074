/**
 * The steps of `npm run check`. Each step imports its own modules, so that a broken source fails only the
 * steps that load it.
 */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import type { Ledger } from '../conformance/reports/traceability/model.ts';
import { withCompileCache } from './compile-cache.ts';
import { renewFiles } from './generated-files.ts';

interface Step {
  readonly name: string;
  /** Returns what is wrong. Each text names its file. */
  faults(): Promise<readonly string[]>;
  /** What to do about the faults, unless they say it themselves. */
  readonly next?: string;
}

/** The paths of the changed files, or `undefined` to check everything. */
type Changed = readonly string[] | undefined;

const folders = ['spec', 'reference', 'conformance', 'adapters', 'cli', 'tools', 'bench', 'docs', 'tests'];

/**
 * The native compiler is several times faster. TypeDoc and the build need the API of the package
 * `typescript`.
 */
const tsc = ['node_modules/typescript-native/bin/tsc', '--noEmit'];

/** Returns the files that a step has to read. If its own rules have changed, it has to read all. */
const scopeOf = (changed: Changed, ...rules: string[]): Changed =>
  changed?.some((path) => rules.some((rule) => path.startsWith(rule))) ? undefined : changed;

/** Returns the steps, beginning with those that a change of behaviour fails most often. */
export function checkSteps(root: string, changed: Changed): Step[] {
  const existing = changed?.filter((path) => existsSync(join(root, path)));
  return [...ownSteps(root, changed), ...stepsOfTools(root, existing)];
}

function ownSteps(root: string, changed: Changed): Step[] {
  const ledger: Promise<Ledger> = import('./products/published-ledger.ts').then(({ publishedLedger }) =>
    publishedLedger(root),
  );
  return [
    {
      name: 'links of requirements',
      async faults() {
        const [collected, { audit }] = await Promise.all([
          ledger,
          import('../conformance/reports/traceability/gates.ts'),
        ]);
        const { fileOfBug } = await import('../conformance/mutants/source/catalogue.ts');
        return audit(collected).map(({ gate, id, message }) =>
          gate === 'mutant' ? `${fileOfBug(id)}: mutant ${id}: ${message}` : message,
        );
      },
    },
    {
      name: 'form of citations',
      async faults() {
        const { malformedCitations } = await import('./citations/citation.ts');
        return malformedCitations(Object.fromEntries((await ledger).requirements));
      },
      next: 'Cite the release that the requirement describes, and run npm run test:external -- --only citations.',
    },
    {
      name: 'lists of bugs',
      faults: async () => (await import('./mutants/score/bug-lists.ts')).faultsOfBugs(),
    },
    {
      name: 'kinds of cluster',
      async faults() {
        const { checkClusterKinds } = await import('../conformance/runner/cluster-kinds.ts');
        const { outlineSuite } = await import('../conformance/runner/suite.ts');
        return checkClusterKinds(await outlineSuite());
      },
      next: 'Use the settings of a kind in conformance/runner/cluster-kinds.ts, or add yours to a kind there.',
    },
    {
      name: 'generated files and width of comments',
      async faults() {
        const scope = scopeOf(changed, 'tools/comments/', 'biome.json');
        const stale = await renewFiles(root, {
          check: true,
          relock: [],
          changed: scope,
          ledger: await ledger,
        });
        return stale.map((path) => `out of date: ${path}`);
      },
      next: 'Run npm run update.',
    },
    {
      name: 'measured pages',
      faults: async () => (await import('./measured-pages.ts')).faultsOfMeasuredPages(root),
    },
    {
      name: 'schemas of data files',
      faults: async () =>
        (await import('./schemas/data-files.ts')).faultsOfDataFiles(
          root,
          scopeOf(changed, 'spec/schemas/', 'tools/schemas/'),
        ),
      next: 'Correct the file. spec/schemas/README.md lists the schemas.',
    },
    {
      name: 'wording',
      faults: async () =>
        (await import('./retired-words.ts')).retiredWords(root, scopeOf(changed, 'tools/retired-words.ts')),
    },
  ];
}

function stepsOfTools(root: string, changed: Changed): Step[] {
  const formatted = scopeOf(changed, 'biome.json', 'tools/awaited-properties.grit') ?? ['.'];
  const sources = scopeOf(changed, '.dependency-cruiser.cjs')?.filter(
    (path) => /\.(tsx?|[cm]?js)$/.test(path) && folders.includes(path.split('/')[0]!),
  );
  const cruised = sources ? ['--max-depth', '1', ...sources] : folders;

  const steps: (Step | false)[] = [
    formatted.length > 0 && {
      name: 'format and lint',
      faults: faultsOf(root, 'biome', [
        'check',
        '--error-on-warnings',
        '--no-errors-on-unmatched',
        ...formatted,
      ]),
      next: 'Run npx biome check --write, and correct what remains.',
    },
    { name: 'types', faults: faultsOf(root, process.execPath, tsc) },
    (changed?.some((path) => /^docs\/.*\.(tsx?|json)$/.test(path) && !path.startsWith('docs/generated/')) ??
      true) && {
      name: 'types of the scripts of the site',
      faults: faultsOf(root, process.execPath, [...tsc, '--project', 'docs/browser']),
    },
    sources?.length !== 0 && {
      name: 'import rules',
      faults: faultsOf(root, 'depcruise', ['--config', '.dependency-cruiser.cjs', ...cruised]),
      next: 'Move the code to a folder that may be imported. docs/architecture.md explains the rules.',
    },
    changed === undefined && {
      name: 'dead code',
      faults: faultsOf(root, 'knip', ['--no-progress']),
      next: 'Delete what is unused. List a new program as an entry in knip.json.',
    },
  ];
  return steps.filter((step) => step !== false);
}

/** Makes a step of a program, whose output counts only if the program fails. */
function faultsOf(root: string, command: string, args: readonly string[]): Step['faults'] {
  const PATH = `${join(root, 'node_modules/.bin')}${delimiter}${process.env.PATH ?? ''}`;
  return async () => {
    const run = spawnSync(command, args, {
      cwd: root,
      encoding: 'utf8',
      env: { ...withCompileCache(), PATH },
    });
    return run.status === 0 ? [] : [run.error?.message ?? `${run.stdout}${run.stderr}`.trimEnd()];
  };
}
