/**
 * `ktck explain <id>`: prints an entry of a report, or explains a requirement, a case, a feature, an API, a
 * setting, a term or a subject file with everything that is linked to it.
 *
 * Shape   code and mutants of a requirement are collected from the sources. The published package has the
 *         code, but no mutants.
 */

import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import type { CaseOutline } from '../../conformance/case.ts';
import { asTyped, commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import { isLibraryOperation, libraryOperations } from '../../conformance/driver/library/operations.ts';
import { restartTest } from '../../conformance/judging/result.ts';
import { knownBugs } from '../../conformance/judging/verdict/known-bugs.ts';
import { readMutants } from '../../conformance/mutants/source/catalogue.ts';
import { bugTitle, violatedBy } from '../../conformance/reports/known-bugs.ts';
import { casesOfRequirement } from '../../conformance/reports/traceability/own-cases.ts';
import { caseIndex } from '../../conformance/runner/case-index.ts';
import { mechanismOfRequirement } from '../../conformance/runner/mechanisms.ts';
import { levelOf } from '../../conformance/runner/selection.ts';
import { outlineSuite } from '../../conformance/runner/suite.ts';
import { featureOf, features } from '../../spec/features/index.ts';
import { type ApiRow, apis } from '../../spec/protocol/api-keys.ts';
import usage from '../../spec/protocol/client-usage.json' with { type: 'json' };
import { type FieldSchema, messageSchema } from '../../spec/protocol/messages.ts';
import { didYouMean } from '../../spec/protocol/similar-name.ts';
import type { Requirement } from '../../spec/requirements/define.ts';
import { impactOf } from '../../spec/requirements/impact.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { codeLines, marksOfRequirement, shownPath } from '../explain/code-lines.ts';
import { featureLines, featuresOfApi } from '../explain/feature-lines.ts';
import { bugNamed, explainBug } from '../explain/known-bug.ts';
import { section, wrap } from '../explain/layout.ts';
import { operationLines } from '../explain/operation-lines.ts';
import { entryText } from '../explain/report-entry.ts';
import { knownSettings, settingLines } from '../explain/setting-lines.ts';
import { knownWords, wordLines } from '../explain/words.ts';
import { withOwnCases } from '../io/cases-flag.ts';
import { apiNamed, requirementsNamed, simplestCases } from '../run/named-requirements.ts';
import { isClone, packageFolder } from '../tool.ts';

/** A case to explain. Only cases for libraries and clients have `operations`. */
type Explained = CaseOutline & { readonly operations?: readonly string[] };

const aboutRestart =
  'After the tests, ktck restarts each cluster that it has started, and reads back the acknowledged data. An entry of this test names the tests that wrote the wrong data; select those to repeat it.';

const examples = `
Examples:
  ktck explain 7                    entry 7 of the last report
  ktck explain 7 --report report
  ktck explain PRD-002
  ktck explain produce/invalid-acks
  ktck explain InitProducerId
  ktck explain compaction
  ktck explain leader.replicate
  ktck explain max.message.bytes
  ktck explain ISR
  ktck explain FAULT-9
  ktck explain ktck.subject.yaml`;

export function explainCommand(): Command {
  return withOwnCases(new Command('explain'))
    .description('show an entry of a report, or explain a requirement, case, API, setting or term')
    .argument(
      '<id>',
      'number of an entry, requirement such as PRD-002, id of a case or known bug, name of a feature, API, operation or setting, a term of the glossary, or a file',
    )
    .option('--report <dir>', 'the report with the entry (default: the one that was written last)')
    .addHelpText('after', commandsAsTyped(examples))
    .action(explainAction);
}

async function explainAction(id: string, { report }: { report?: string }): Promise<void> {
  const isEntry = /^\d+$/.test(id);
  if (report !== undefined && !isEntry)
    throw new CommandError(
      exitCodes.usage,
      `--report needs the number of an entry, as in ${asTyped('ktck explain 7')}.`,
    );
  process.stdout.write(isEntry ? entryText(Number(id), report) : await explanationOf(id));
}

/**
 * Returns the explanation of whatever the word names, such as a requirement, a case, an API, a setting or a
 * file.
 */
export async function explanationOf(id: string): Promise<string> {
  const bug = bugNamed(id);
  if (bug) return explainBug(bug);
  if (id === restartTest) return `${id}\n\n${wrap(aboutRestart)}\n`;
  if (isLibraryOperation(id)) return operationLines(id).join('\n');

  const brokerCases = await outlineSuite();
  const suite: readonly Explained[] = [...brokerCases, ...caseIndex.clients, ...caseIndex.libraries];
  const definition = suite.find((each) => each.id === id.split('[')[0]);
  if (definition) return explainCase(definition);
  if (Object.hasOwn(requirements, id.toUpperCase()))
    return explainRequirement(id.toUpperCase() as RequirementId, suite);
  const api = apiNamed(id);
  const wordText = [...wordLines(id, brokerCases), ...featureLines(id), ...settingLines(id)].join('\n');
  if (api) return [explainApi(api, brokerCases), wordText].filter(Boolean).join('\n');
  // A folder such as `log` does not hide the word.
  if (existsSync(id) && (wordText === '' || statSync(id).isFile()))
    return await (await import('../subjects/explain-file.ts')).explainFile(id);
  if (wordText !== '') return wordText;
  const names = [
    ...apis.map(({ name }) => name),
    ...knownWords(),
    ...features.map((each) => each.id),
    ...knownSettings(),
    ...Object.keys(libraryOperations),
    ...suite.map((each) => each.id),
  ];
  throw new CommandError(
    exitCodes.usage,
    `There is no requirement, case, feature, API, setting, term or file called "${id}"${didYouMean(id, names)}: ${asTyped('ktck list')} shows the cases, with "requirements" the requirements.`,
  );
}

function explainRequirement(id: RequirementId, suite: readonly Explained[]): string {
  const requirement: Requirement = requirements[id];
  const { level, profile, harm, trigger, title, text, why, applies, source, observed, ambiguity, status } =
    requirement;
  const until = applies.until ? ` until ${applies.until}` : '';
  const feature = featureOf(id);
  const mutants = isClone ? readMutants().filter((mutant) => mutant.requirement === id) : [];
  const { own, others } = casesOfRequirement(id, suite, mutants);
  return [
    `${id}  ${title}`,
    `${level} · profile ${profile} · since ${applies.since}${until} · ${applies.modes.join(', ')} · chapter ${mechanismOfRequirement(id)}${feature ? ` · feature ${feature.id}` : ''}`,
    ...(status ? [`Withdrawn: ${status.withdrawn}`] : []),
    '',
    wrap(text),
    '',
    wrap(`Why: ${why}`),
    wrap(impactOf(harm, trigger)),
    '',
    ...section('Sources', source),
    ...section('Observed', observed ?? []),
    ...(ambiguity ? [`Permitted difference: ${ambiguity}`, ''] : []),
    ...section(
      'Known bugs of Apache Kafka',
      knownBugs
        .filter((bug) => violatedBy(bug).includes(id))
        .map((bug) => `${bugTitle(bug)} (${bug.reproducedOn.join(', ')})`),
    ),
    ...section(
      'Cases',
      [...own, ...others].map((definition) => `${definition.id} — ${definition.why}`),
    ),
    ...section('Implemented in', marksOfRequirement(id).flatMap(codeLines)),
    ...section(
      'Mutants',
      mutants.map((mutant) => `${mutant.id} in ${mutant.file}, killed by ${mutant.killedBy}`),
    ),
  ].join('\n');
}

const shownCases = 10;

/**
 * Explains what serving an API takes: its versions, fields and requirements, and the cases with which to
 * begin.
 */
function explainApi({ name, key, releases }: ApiRow, suite: readonly CaseOutline[]): string {
  const all = requirementsNamed(name);
  const protocolIds = all.filter((id) => requirements[id].profile === 'protocol');
  const cases = simplestCases(suite, protocolIds.length > 0 ? protocolIds : all);
  const ranges = Object.entries(releases).map(
    ([release, range]) =>
      `Apache Kafka ${release}: ${'removed' in range ? 'none' : `v${range.min} to v${range.maxStable}`}`,
  );
  const sent = Object.entries<Partial<Record<string, number[]>>>(usage.clients).flatMap(([client, used]) =>
    used[name] ? [`${client}: v${used[name].join(', v')}`] : [],
  );
  return [
    `${name}, API key ${key}`,
    '',
    ...section('Versions', ranges),
    ...section('The lowest version with which common clients can use a feature', featuresOfApi(name)),
    ...section('Clients send to Apache Kafka', sent),
    ...[`${name}Request`, `${name}Response`].flatMap(messageLines),
    ...[...Map.groupBy([...new Set([...protocolIds, ...all])], (id) => requirements[id].profile)].flatMap(
      ([profile, ids]) =>
        section(
          `Requirements of the profile ${profile}`,
          ids.map((id) => `${id} (${requirements[id].level}) ${requirements[id].title}`),
        ),
    ),
    ...section(
      `The simplest of its ${cases.length} cases`,
      cases.slice(0, shownCases).map(({ id }) => id),
    ),
    ...section(
      'Next',
      cases.length === 0
        ? []
        : [
            `${asTyped(`ktck repro ${name} --frames`)}  its requests and responses on the reference, field by field`,
            `${asTyped(`ktck run --req ${name}`)}       all its cases on your broker`,
          ],
    ),
  ].join('\n');
}

/** Lists the fields of a request or response. */
function messageLines(name: string): string[] {
  const { fields = [], flexibleVersions } = messageSchema(name) ?? {};
  return section(
    `${name} (flexible versions: ${flexibleVersions})`,
    fields.flatMap((field) => fieldLines(field, '')),
  );
}

/** Describes a field, and below it its nested fields. */
function fieldLines(field: FieldSchema, indent: string): string[] {
  const { name, type, versions, nullableVersions, tag, fields = [] } = field;
  const notes = `${nullableVersions ? `, nullable in ${nullableVersions}` : ''}${tag === undefined ? '' : `, tag ${tag}`}`;
  return [
    `${indent}${name}: ${type}, versions ${versions}${notes}`,
    ...fields.flatMap((each) => fieldLines(each, `${indent}  `)),
  ];
}

function explainCase(definition: Explained): string {
  const axes = Object.entries(definition.axes ?? {}).map(([name, axis]) => `${name}: ${axisText(axis)}`);
  const needs = Object.entries(definition.minEvidence ?? {}).map(([counter, need]) => `${counter} ≥ ${need}`);
  const path = `conformance/suites/${definition.id}.case.ts`;
  return [
    definition.id,
    `${levelOf(definition)}${definition.destructive ? ' · destructive' : ''}${definition.mayCrash ? ' · may crash' : ''}`,
    '',
    wrap(definition.why),
    '',
    ...section(
      'Requirements',
      definition.checks.flatMap((id) => [
        `${id} (${requirements[id].level}) ${requirements[id].title}`,
        ...marksOfRequirement(id)
          .slice(0, 1)
          .flatMap(codeLines)
          .map((line) => `    ${line}`),
      ]),
    ),
    ...section('Operations', definition.operations ?? []),
    ...section('Needs', definition.needs ?? []),
    ...section('Waits for', definition.waitsFor ?? []),
    ...section('Configuration', settingsOf(definition.config)),
    ...section('Optional configuration', settingsOf(definition.optionalConfig)),
    ...section('Parameters', axes),
    ...section('Required occurrences', needs),
    ...section('Source', existsSync(join(packageFolder, path)) ? [shownPath(path)] : []),
    ...section('Next', [commandOf(definition)]),
  ].join('\n');
}

/** Returns the `ktck repro` command for a case. */
function commandOf({ id, operations, mayCrash }: Explained): string {
  if (operations === undefined) return asTyped(`ktck repro ${id}${mayCrash ? ' --allow-crash' : ''}`);
  const isForLibrary = caseIndex.libraries.some((each) => each.id === id);
  return asTyped(`ktck repro ${id} ${isForLibrary ? 'builtin:library' : "'client:COMMAND'"}`);
}

const settingsOf = (config: CaseOutline['config'] = {}): string[] =>
  Object.entries(config).map(([key, value]) => `${key}=${value}`);

/** Describes the values of a case's parameter. */
const axisText = (axis: NonNullable<CaseOutline['axes']>[string]): string =>
  'api' in axis
    ? `versions ${axis.from ?? 'lowest'} to ${axis.to ?? 'highest'} of ${axis.api}`
    : axis.join(', ');
