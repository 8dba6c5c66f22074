/**
 * Writes a page for each tested product from its published verdicts: what works and what does not, by
 * feature. Failures with the same remedy have one cause, and stand together with one example. The *ledger*
 * has the requirements, the cases and the published verdicts (`model.ts`).
 */

import { type Feature, featureOf, features } from '../../../spec/features/index.ts';
import { quoted } from '../../../spec/protocol/shell-word.ts';
import type { ClientCell } from '../../judging/report.ts';
import type { KnownBug } from '../../judging/result.ts';
import { knownBugs } from '../../judging/verdict/known-bugs.ts';
import { harmless } from '../../wire/harmless.ts';
import { clientTable, clientTableTitle } from '../client-table.ts';
import { bugTitle, evidenceLines, violatedBy } from '../known-bugs.ts';
import { requirementsOfLines } from './case-line.ts';
import type { Ledger, Product } from './model.ts';
import { setupOf } from './product-setups.ts';
import { flowed, type Page, requirementLink, table } from './render.ts';
import { runsOf } from './renewed-verdicts.ts';
import { staleMark } from './stale-results.ts';
import type { ApiFacts, CommittedFailure } from './verdict-file.ts';

/** Returns the anchor that Markdown gives a heading. */
export const anchorOf = (title: string): string =>
  title
    .toLowerCase()
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-');

/** Name and version, as tables show them. */
export const productName = ({ subject, claims }: Product['verdicts']): string =>
  `${subject.name} ${subject.version}${claims.mode === 'zk' ? ' with ZooKeeper' : ''}`;

/** The page of a product, relative to `docs/generated`. */
export const productPath = ({ file }: Product): string => `products/${file}.md`;

export const brokerFeatures: readonly Feature[] = features.filter(({ id }) => id !== 'clients');

/** The requirements of a feature that are in force. */
export const idsOf = ({ requirements }: Ledger, feature: Feature): string[] =>
  [...requirements].flatMap(([id, { status }]) => (!status && featureOf(id) === feature ? [id] : []));

/** The path from a product's page to the root of the clone. */
const toRoot = '../../../';
const heads: Readonly<Record<string, string>> = {
  'covered-pass': 'met',
  'covered-fail': 'MUST violated',
  'known-fault': 'known bugs',
  'covered-warn': 'SHOULD violated',
  undecided: 'undecided',
  untestable: 'skipped',
};

const checkedStates = ['covered-pass', 'covered-fail', 'known-fault', 'covered-warn'];

export function productPages(ledger: Ledger): Page[] {
  return ledger.products.map((product) => ({
    path: `docs/generated/${productPath(product)}`,
    text: `${[
      introduction(product),
      measuredText(ledger, product),
      featureTable(ledger, product),
      ...(product.verdicts.clients
        ? [`## ${clientTableTitle}`, clientFeatureTable(product.verdicts.clients)]
        : []),
      failureList(ledger, product),
      ...undecidedList(ledger, product),
      versionTable(product),
    ].join('\n\n')}\n`,
  }));
}

function introduction({ file, verdicts }: Product): string {
  const { kind, storage } = setupOf({ file });
  const caveat = kind === 'test double' ? ', which may omit a behaviour on purpose' : '';
  const { claims, subject, repeated, limits } = verdicts;
  const { runs = 0, differing = [] } = repeated ?? {};
  const same = differing.length === 0 ? 'the same verdicts' : `other verdicts in ${differing.join(', ')}`;
  const profiles = claims.profiles.length === 1 ? 'profile' : 'profiles';
  return `# ${productName(verdicts)}

This is a ${kind}${caveat}. Storage in this test: ${storage}.

The page shows how it differs from the behaviour of Apache Kafka ${claims.release} that the [specification](${toRoot}spec/text) describes, under the
${profiles} [${claims.profiles.join(', ')}](../../verdicts.md#profiles). The numbers are requirements; the [matrix](../matrix.md) has each of them for all products.
\`npm run test:external -- --only ${quoted(subject.address)}\` repeats the test.${runs > 0 ? ` In a separate measurement, with the cases of that time, ${runs} runs with different seeds gave ${same}.` : ''}${limits ? `\n\n${limits}` : ''}`;
}

/** Returns the day on which a product was measured, or the first and the last day of several runs. */
export function datesOf({ verdicts }: Pick<Product, 'verdicts'>): string[] {
  const dates = runsOf(verdicts)
    .map(({ date }) => date)
    .sort();
  return [...new Set([dates[0], dates.at(-1)])].filter((date) => date !== undefined);
}

/** The requirements that a run on a broker can check. The matrix and the product pages count these. */
export function idsWithBrokerCase(ledger: Ledger): string[] {
  const checked = new Set(ledger.cases.flatMap(({ checks }) => checks));
  return brokerFeatures.flatMap((feature) => idsOf(ledger, feature)).filter((id) => checked.has(id));
}

/** Says how many of today's requirements the runs have checked, and when. */
function measuredText(ledger: Ledger, { verdicts, stale }: Product): string {
  const ids = idsWithBrokerCase(ledger);
  const checked = ids.filter((id) => checkedStates.includes(verdicts.requirements[id] ?? '')).length;
  const runs = runsOf(verdicts).map(
    ({ commit, date, cases }) => `${commit} (${date}, ${cases} ${cases === 1 ? 'case' : 'cases'})`,
  );
  const changed = stale?.cases.size
    ? ` Since then ${stale.cases.size} of the cases have changed or have to run again; the matrix marks their results with ${staleMark}.`
    : '';
  return `**${checked}** of the ${ids.length} requirements with a case for brokers were checked, which means found met or violated. The others do not apply to it, were skipped, are undecided, or are newer than its results, which are from ${datesOf({ verdicts }).join(' to ')}.${changed}

<details><summary>The runs</summary>

Measured at commit ${runs.join(', ')}.

</details>`;
}

/**
 * Writes a table that counts, for each name in `rows`, its requirements by state. Empty rows are left out.
 */
export function stateTable(title: string, rows: ReadonlyMap<string, readonly string[]>): string {
  const occurring = new Set([...rows.values()].flat());
  const columns = Object.keys(heads).filter(
    (state) => occurring.has(state) || !['known-fault', 'undecided'].includes(state),
  );
  const lines = [...rows]
    .map(([name, found]) => ({
      name,
      counts: columns.map((state) => found.filter((each) => each === state).length),
    }))
    .filter(({ counts }) => counts.some((count) => count > 0))
    .map(({ name, counts }) => [name, ...counts.map((count) => count || '')]);
  const head = [title, ...columns.map((state) => heads[state]!)];
  return table([head, ...lines], ['', ...columns.map(() => 'r')]);
}

export function clientFeatureTable(cells: readonly ClientCell[]): string {
  const { heads, rows, notes } = clientTable(cells);
  return [
    table([heads, ...rows.map((row) => [row.client, ...row.cells.map(({ text }) => text)])]),
    ...notes.map((note, at) => `${at === 0 ? '\n' : ''}${at + 1}. ${flowed(note)}`),
  ].join('\n');
}

function featureTable(ledger: Ledger, product: Product): string {
  const rows = brokerFeatures.map((feature): [string, string[]] => [
    `[${feature.title}](../matrix.md#${anchorOf(feature.title)})`,
    idsOf(ledger, feature).map((id) => product.verdicts.requirements[id] ?? 'not-selected'),
  ]);
  return stateTable('feature', new Map(rows));
}

function failureList(ledger: Ledger, { verdicts }: Product): string {
  const { failures } = verdicts;
  if (failures.length === 0) return '## What does not work\nNo requirement is violated.';
  // The matrix links to the first cause that violates a requirement.
  const anchored = new Set<string>();
  const anchors = (cause: readonly CommittedFailure[]): string =>
    cause
      .map(({ requirement: id }) => (anchored.has(id) || !anchored.add(id) ? '' : `<a id="${id}"></a>`))
      .join('');
  const parts = features.flatMap((feature) => {
    const affecting = failures.filter(({ requirement }) => featureOf(requirement) === feature);
    const causes = Map.groupBy(affecting, keyOf);
    if (causes.size === 0) return [];
    return [
      `### ${feature.title}`,
      ...[...causes.values()].map((cause) => anchors(cause) + causeText(ledger, cause)),
    ];
  });
  return ['## What does not work', ...parts].join('\n\n');
}

/** The section that says why requirements are undecided, if there are any. */
function undecidedList(ledger: Ledger, { verdicts }: Product): string[] {
  const undecided = requirementsOfLines(verdicts.cases ?? {}).filter(
    ({ id, reason }) => reason && verdicts.requirements[id] === 'undecided',
  );
  const items = [...Map.groupBy(undecided, ({ reason }) => reason)].map(
    ([reason, some]) =>
      `- ${some.map(({ id }) => requirementLink(ledger, id, toRoot)).join(', ')}: ${reason}.`,
  );
  return items.length > 0 ? [['## Undecided', ...items].join('\n')] : [];
}

/** Failures with the same remedy have one cause. */
const keyOf = ({ knownFault, action, requirement }: CommittedFailure): string =>
  knownFault ?? (action || requirement);

function knownBugText(ledger: Ledger, bug: KnownBug): string {
  const links = violatedBy(bug).map((id) => requirementLink(ledger, id, toRoot));
  return [
    `**Known bug ${flowed(bugTitle(bug))}.** \`${bug.case}\` shows that it violates ${links.join(', ')}.`,
    ...evidenceLines(bug).map((line) => `- ${flowed(line)}`),
  ].join('\n');
}

function causeText(ledger: Ledger, cause: readonly CommittedFailure[]): string {
  const { action = '', verdict, example, knownFault } = cause[0]!;
  const bug = knownBugs.find(({ id }) => id === knownFault);
  if (bug) return `${knownBugText(ledger, bug)}${exampleText(example)}`;
  const kinds: Readonly<Record<string, string>> = {
    crash: 'Crash. ',
    timeout: 'Timeout. ',
    warn: 'SHOULD. ',
  };
  const titles = [...new Set(cause.map(({ requirement }) => requirement))].map((requirement) => {
    const { title = '' } = ledger.requirements.get(requirement) ?? {};
    return `${requirementLink(ledger, requirement, toRoot)} ${flowed(title)}`;
  });
  return `${kinds[verdict] ?? ''}**${titles.join('; ')}.** ${flowed(action)}${exampleText(example)}`;
}

export function exampleText(example: CommittedFailure['example']): string {
  if (!example) return '';
  const { case: name, found, exchange = [] } = example;
  if (found === undefined) return `\nIt fails in \`${name}\`.`;
  const lines = [`Test: ${name}`, `Found: ${found}`, ...exchange].map(harmless);
  return `\n\n\`\`\`text\n${lines.join('\n')}\n\`\`\``;
}

function versionTable({ verdicts: { apis } }: Product): string {
  const head = '## API versions';
  if (apis === undefined) return `${head}\nThe last run did not compare them.`;
  const rows = Object.entries(apis).map(
    ([api, { advertised = 'none', notServed = '', onlyServed = '' }]: [string, ApiFacts]) =>
      `| ${api} | ${advertised} | ${notServed} | ${onlyServed} |`,
  );
  if (rows.length === 0) return `${head}\nThe broker serves exactly the versions that it advertises.`;
  return [
    head,
    'APIs that are served in other versions than ApiVersions says. A client uses the highest advertised version.',
    '',
    '| API | advertised | advertised, not served | served, not advertised |',
    '|---|---|---|---|',
    ...rows,
  ].join('\n');
}
