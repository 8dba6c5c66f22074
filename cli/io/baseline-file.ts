/**
 * Reads and writes baselines (`ktck.baseline.yaml`). A baseline lists the known failures of a subject, one in
 * each row, so that CI fails only for new ones.
 *
 * Errors  `CommandError` 65 with one sentence that names the file and what was expected.
 * Source  spec/schemas/baseline.schema.json
 */

import { existsSync, statSync } from 'node:fs';
import { Document, isScalar, parseDocument, visit } from 'yaml';
import { asTyped } from '../../conformance/driver/as-typed.ts';
import {
  type Baseline,
  type BaselineRow,
  emptyBaseline,
  isRowOfApi,
} from '../../conformance/judging/baseline.ts';
import { readableResponse } from '../../conformance/judging/diagnosis/checks.ts';
import {
  type StoredBaseline,
  upgradedBaseline,
} from '../../conformance/reports/baseline/earlier-baselines.ts';
import { harmless } from '../../conformance/wire/harmless.ts';
import { apis } from '../../spec/protocol/api-keys.ts';
import { didYouMean } from '../../spec/protocol/similar-name.ts';
import { requirements } from '../../spec/requirements/index.ts';
import baselineSchema from '../../spec/schemas/baseline.schema.json' with { type: 'json' };
import { CommandError, exitCodes } from '../exit.ts';
import { writeOutputFile } from './output-file.ts';
import { checked, contentOf, type Rejected } from './schema-check.ts';
import { readText } from './text-input.ts';
import { copyComments } from './yaml-comments.ts';
import { lineOf, parseYaml, refusalAt } from './yaml-file.ts';

export const defaultBaseline = 'ktck.baseline.yaml';

/** Reads and checks a baseline. */
export function readBaseline(path: string): Baseline {
  const expected = `expected a file that ${asTyped('ktck baseline update')} has written`;
  if (!existsSync(path)) throw new CommandError(exitCodes.badData, `${path} does not exist: ${expected}.`);
  if (statSync(path).isDirectory())
    throw new CommandError(exitCodes.badData, `${path} is a folder: ${expected}.`);
  const text = readText(path, 'The baseline');
  if (text.trim() === '') return emptyBaseline;
  const { document, lines } = parseYaml(path, text);
  const refuse = (why: string, rejected?: Rejected): CommandError => {
    if (rejected === undefined || rejected.place.length < 2)
      return new CommandError(
        exitCodes.badData,
        `${path} is not a baseline of this version of ktck: ${why}.`,
      );
    const { place, value } = rejected;
    const key = place.at(-1)!.replace(/^\d+$/, `an entry of ${place.at(-2)}`);
    return refusalAt(
      path,
      lineOf(document, place, lines),
      value === null || value === '' ? `${key} is empty` : why,
    );
  };
  const content = contentOf(() => document.toJS(), refuse) as { failures?: unknown } | null;
  // A baseline that was emptied by hand may have only comments, or `failures:` without a value.
  if (content === null) return emptyBaseline;
  const hasNone =
    content.failures === null || (Array.isArray(content.failures) && content.failures.length === 0);
  const stored = checked<StoredBaseline>(
    baselineSchema,
    hasNone ? { ...emptyBaseline, ...content, failures: [] } : content,
    refuse,
  );
  for (const [at, row] of stored.failures.entries()) {
    const line = lineOf(document, ['failures', `${at}`], lines);
    const error = errorOfRow(row);
    if (error !== undefined) throw refusalAt(path, line, error);

    // An unknown requirement only gets a warning: another release of ktck may have it, and the user's own
    // requirements are not always loaded.
    const { requirement: id } = row;
    if (id !== undefined && !(id in requirements) && !id.startsWith('OWN-'))
      process.stderr.write(
        `${harmless(path)}:${line}: there is no requirement ${id}, so this row has no effect.\n`,
      );
  }
  return upgradedBaseline(stored);
}

/** Says what is wrong with a row, if anything. */
function errorOfRow(row: BaselineRow): string | undefined {
  const { api, error, requirement, outcome, clause, harm, fault, cases } = row;
  const names: string[] = apis.map(({ name }) => name);
  if (api !== undefined && !names.includes(api))
    return `Kafka has no API ${JSON.stringify(api)}${didYouMean(api, names)}`;

  // A row may name both an API and a problem only for a missing or unreadable response, or an undecided test.
  const mayNameApi = requirement === readableResponse || outcome === 'undecided';
  const [one, other] = [requirement, outcome, !mayNameApi && api].filter(Boolean);
  if (other) return `a row has both ${one} and ${other}: give each a row of its own`;
  if (error !== undefined && !mayNameApi)
    return `only a row of ${readableResponse} or with the outcome undecided can have an error: remove it`;
  if (requirement === undefined && (clause ?? fault ?? (outcome && harm === 'any' ? undefined : harm)))
    return 'only the row of a requirement can have a clause, a harm or a fault: remove it';
  return isRowOfApi(row) && cases ? `the row of ${api} covers all tests: remove its cases` : undefined;
}

/** Writes a baseline with a comment that explains it. The comments of the user stay. */
export function writeBaseline(path: string, baseline: Baseline): void {
  // The file is committed, so its text must not depend on how ktck was called on one machine.
  const comment =
    '# Known failures for `ktck`. You can edit "failures"; its command `baseline update` writes the rest.\n';
  const former = existsSync(path) ? readText(path, 'The baseline').replace(/\r\n?/g, '\n') : '';
  const { schemaVersion, failures, tested, gaps, apiVersions } = baseline;
  const rows = failures.map(({ cases, writers, ...row }) => ({ ...row, cases, writers }));
  // Only ktck reads these three keys. They get empty placeholders here, and a compact text below.
  const recorded = {
    ...(apiVersions && { apiVersions: {} }),
    ...(gaps && { gaps: {} }),
    ...(tested && { tested: [] }),
  };
  const document = new Document(
    { schemaVersion, failures: rows, ...recorded },
    { aliasDuplicateObjects: false },
  );
  copyComments(parseDocument(former.replace(/^# Known failures for `ktck.*\n/m, '')), document, [
    'requirement',
    'outcome',
    'api',
  ]);
  visit(document, {
    Seq(_, list) {
      const isPlain = (item: unknown): boolean => isScalar(item) && !item.comment && !item.commentBefore;
      if (list.items.every(isPlain)) list.flow = true;
    },
  });

  const suites = [...Map.groupBy(tested ?? [], (name) => name.split('/')[0]).values()];
  const testedLines = suites.map((names) => `  ${names.map(quoted).join(', ')}`);
  const text = document
    .toString({ lineWidth: 0, flowCollectionPadding: false })
    .replace(/^ {4}(cases|writers): \[[^#\n]*\]$/gm, wrapped)
    .replace(/^apiVersions: \{\}/m, () => `apiVersions: ${inOneLine(apiVersions)}`)
    .replace(/^gaps: \{\}/m, () => `gaps: ${inOneLine(gaps)}`)
    .replace(/^tested: \[\]/m, () => `tested: [\n${testedLines.join(',\n')} ]`);
  writeOutputFile(path, `${comment}${text}`);
}

const quoted = (name: string): string => (/^[a-z][\w/.-]*$/i.test(name) ? name : JSON.stringify(name));

const inOneLine = (map: object = {}): string =>
  `{${Object.entries(map)
    .map(([key, value]) => `${quoted(key)}: ${JSON.stringify(value)}`)
    .join(', ')}}`;

const lineWidth = 120;

/** Breaks the list of a row after its commas, into as few lines as it needs. */
function wrapped(list: string): string {
  const [first, ...items] = list.split(/(?<=,) (?=\S)/);
  const lines = [first!];
  for (const item of items) {
    const fits = lines.at(-1)!.length + item.length < lineWidth;
    lines.push(`${fits ? lines.pop() : '     '} ${item}`);
  }
  return lines.join('\n');
}
