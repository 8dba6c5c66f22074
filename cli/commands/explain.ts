/**
 * `ktck explain <id>`: a requirement, a case, an API or a subject file in words, with everything that is linked to it.
 *
 * Shape   code and mutants of a requirement are collected from the sources. The published package has none, so these two sections
 *         appear only in a clone.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Command } from 'commander';
import type { CaseDefinition } from '../../conformance/case.ts';
import { clientCases } from '../../conformance/client/client-cases.ts';
import { nameOfCapability } from '../../conformance/driver/capability-names.ts';
import { asTyped } from '../../conformance/runner/command-line.ts';
import { grouped } from '../../conformance/runner/grouped.ts';
import { faultTitle, knownFaults, violatedBy } from '../../conformance/runner/judging/known-faults.ts';
import { mechanismOfRequirement } from '../../conformance/runner/mechanisms.ts';
import { levelOf } from '../../conformance/runner/plan.ts';
import { replacedCases } from '../../conformance/runner/replaced-cases.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { type ApiRow, apis } from '../../spec/protocol/api-keys.ts';
import usage from '../../spec/protocol/client-usage.json' with { type: 'json' };
import { type FieldSchema, messageSchema } from '../../spec/protocol/messages.ts';
import { didYouMean } from '../../spec/protocol/similar-name.ts';
import type { Requirement } from '../../spec/requirements/define.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { helpText } from '../help.ts';
import { withOwnCases } from '../io/cases-file.ts';
import { apiNamed, requirementsNamed, simplestCases } from '../run/named-requirements.ts';

type Explained = Omit<CaseDefinition, 'run'>;

const examples = `
Examples:
  ktck explain PRD-002
  ktck explain produce/invalid-acks
  ktck explain InitProducerId
  ktck explain ktck.subject.yaml`;

/** The command. */
export function explainCommand(): Command {
  return withOwnCases(new Command('explain'))
    .description('explain a requirement, a case, an API or a subject file')
    .argument('<id>', 'requirement such as PRD-002, id of a case, name of an API, or a file')
    .addHelpText('after', helpText(examples))
    .action(async (id: string) => {
      const suite: readonly Explained[] = [...(await loadSuite()), ...clientCases];
      const replacement = replacedCases.get(id);
      if (replacement) process.stdout.write(`${id} is the cell ${replacement.cell}.\n\n`);
      const definition = suite.find((each) => each.id === (replacement?.caseId ?? id.split('[')[0]));
      const known = id.toUpperCase() in requirements ? (id.toUpperCase() as RequirementId) : undefined;
      const api = apiNamed(id);
      if (definition) process.stdout.write(explainCase(definition));
      else if (known) process.stdout.write(await explainRequirement(known, suite));
      else if (api) process.stdout.write(explainApi(api, await loadSuite()));
      else if (existsSync(id))
        process.stdout.write(await (await import('../subjects/explain-file.ts')).explainFile(id));
      else
        throw new CommandError(
          exitCodes.usage,
          `There is no requirement, case, API or file called "${id}"${didYouMean(
            id,
            apis.map(({ name }) => name),
          )}: ${asTyped('ktck list')} shows the cases, with "requirements" the requirements.`,
        );
    });
}

/** A requirement with its cases. */
export async function explainRequirement(id: RequirementId, suite: readonly Explained[]): Promise<string> {
  const requirement: Requirement = requirements[id];
  const { level, profile, harm, trigger, title, text, why, applies, source, observed, ambiguity, status } =
    requirement;
  const until = applies.until ? ` until ${applies.until}` : '';
  const cases = suite.filter((definition) => definition.checks.includes(id));
  const { code, mutants } = await inSources(id);
  return [
    `${id}  ${title}`,
    `${level} · profile ${profile} · harm: ${harm} · trigger: ${trigger} · since ${applies.since}${until} · ${applies.modes.join(', ')} · chapter ${mechanismOfRequirement(id)}`,
    ...(status ? [`Withdrawn: ${status.withdrawn}`] : []),
    '',
    wrap(text),
    '',
    wrap(`Why: ${why}`),
    '',
    ...section('Sources', source),
    ...section('Observed', observed ?? []),
    ...(ambiguity ? [`Ambiguity: ${ambiguity}`, ''] : []),
    ...section(
      'Known faults of Apache Kafka',
      knownFaults
        .filter((fault) => violatedBy(fault).includes(id))
        .map((fault) => `${faultTitle(fault)} (${fault.reproducedOn.join(', ')})`),
    ),
    ...section(
      'Cases',
      cases.map((definition) => `${definition.id} — ${definition.why}`),
    ),
    ...section('Implemented in', code),
    ...section('Mutants', mutants),
  ].join('\n');
}

/** Where the reference implements a requirement, and its mutants; both empty in the published package. */
async function inSources(id: RequirementId): Promise<{ code: string[]; mutants: string[] }> {
  const root = fileURLToPath(new URL('../..', import.meta.url));
  if (!existsSync(join(root, 'cli/commands/explain.ts'))) return { code: [], mutants: [] };
  // It reads the clone with functions that Node.js 20 does not have.
  const { readMarks, readMutants } = await import('../../conformance/ledger/collect.ts');
  const marks = readMarks(root).filter((mark) => mark.id === id);
  const mutants = (await readMutants(root)).filter((mutant) => mutant.requirement === id);
  return {
    code: marks.map((mark) => `${mark.path}:${mark.line}`),
    mutants: mutants.map((mutant) => `${mutant.id} in ${mutant.file}, killed by ${mutant.killedBy}`),
  };
}

const shownCases = 10;

/** What serving an API takes: its versions, fields and requirements, and the cases with which to begin. */
function explainApi({ name, key, releases }: ApiRow, suite: readonly CaseDefinition[]): string {
  const all = requirementsNamed(name);
  const ofProtocol = all.filter((id) => requirements[id].profile === 'protocol');
  const cases = simplestCases(suite, ofProtocol.length > 0 ? ofProtocol : all);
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
    ...section('Clients send to Apache Kafka', sent),
    ...[`${name}Request`, `${name}Response`].flatMap(messageLines),
    ...[...grouped([...new Set([...ofProtocol, ...all])], (id) => requirements[id].profile)].flatMap(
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
            `${asTyped(`ktck repro ${name}`)}      its requests and responses on the reference, field by field`,
            `${asTyped(`ktck run --req ${name}`)}  all its cases on your broker`,
          ],
    ),
  ].join('\n');
}

function messageLines(name: string): string[] {
  const { fields = [], flexibleVersions } = messageSchema(name) ?? {};
  return section(
    `${name} (flexible versions: ${flexibleVersions})`,
    fields.flatMap((field) => fieldLines(field, '')),
  );
}

function fieldLines(field: FieldSchema, indent: string): string[] {
  const { name, type, versions, nullableVersions, tag, fields = [] } = field;
  const notes = `${nullableVersions ? `, nullable in ${nullableVersions}` : ''}${tag === undefined ? '' : `, tag ${tag}`}`;
  return [
    `${indent}${name}: ${type}, versions ${versions}${notes}`,
    ...fields.flatMap((each) => fieldLines(each, `${indent}  `)),
  ];
}

/** A case with its requirements. */
export function explainCase(definition: Explained): string {
  const axes = Object.entries(definition.axes ?? {}).map(([name, axis]) => `${name}: ${axisText(axis)}`);
  const needs = Object.entries(definition.minEvidence ?? {}).map(([counter, need]) => `${counter} ≥ ${need}`);

  return [
    definition.id,
    `${levelOf(definition)}${definition.destructive ? ' · destructive' : ''}${definition.mayCrash ? ' · may crash' : ''}`,
    '',
    wrap(definition.why),
    '',
    ...section(
      'Requirements',
      definition.checks.map((id) => `${id} (${requirements[id].level}) ${requirements[id].title}`),
    ),
    ...section('Needs', (definition.needs ?? []).map(nameOfCapability)),
    ...section('Waits for', definition.waitsFor ?? []),
    ...section('Configuration', settingsOf(definition.config)),
    ...section('Optional configuration', settingsOf(definition.optionalConfig)),
    ...section('Axes', axes),
    ...section('Minimum evidence', needs),
  ].join('\n');
}

const settingsOf = (config: CaseDefinition['config'] = {}): string[] =>
  Object.entries(config).map(([key, value]) => `${key}=${value}`);

const axisText = (axis: NonNullable<CaseDefinition['axes']>[string]): string =>
  'api' in axis
    ? `versions ${axis.from ?? 'lowest'} to ${axis.to ?? 'highest'} of ${axis.api}`
    : axis.join(', ');

const section = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [`${title}:`, ...lines.map((line) => `  ${line}`), ''];

function wrap(text: string): string {
  const lines: string[] = [''];
  for (const word of text.split(/\s+/)) {
    if (lines.at(-1)!.length + word.length > 100) lines.push('');
    lines[lines.length - 1] += `${lines.at(-1) === '' ? '' : ' '}${word}`;
  }
  return lines.join('\n');
}
