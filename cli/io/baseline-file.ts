/**
 * Reads and writes baselines (`ktck.baseline.yaml`).
 *
 * Errors  `CommandError` 65 with one sentence that names the file and what was expected.
 * Source  spec/schemas/baseline.schema.json
 */

import { existsSync, statSync } from 'node:fs';
import { Document, parseDocument } from 'yaml';
import type { Baseline, BaselineRow } from '../../conformance/reports/baseline/baseline.ts';
import { isOfVerdict } from '../../conformance/reports/baseline/diagnoses.ts';
import { replacedCases } from '../../conformance/runner/replaced-cases.ts';
import baselineSchema from '../../spec/schemas/baseline.schema.json' with { type: 'json' };
import { CommandError, exitCodes } from '../exit.ts';
import { writeOutputFile } from './output-file.ts';
import { checked, contentOf } from './schema-check.ts';
import { readText } from './text-input.ts';
import { copyComments } from './yaml-comments.ts';
import { parseYaml } from './yaml-file.ts';

export const defaultBaseline = 'ktck.baseline.yaml';
export const emptyBaseline: Baseline = { schemaVersion: 1, failures: [] };

/** Reads and checks a baseline. */
export function readBaseline(path: string): Baseline {
  const expected = 'expected a file that ktck baseline update has written';
  if (!existsSync(path)) throw new CommandError(exitCodes.badData, `${path} does not exist: ${expected}.`);
  if (statSync(path).isDirectory())
    throw new CommandError(exitCodes.badData, `${path} is a folder: ${expected}.`);
  const text = readText(path, 'The baseline');
  if (text.trim() === '') return emptyBaseline;
  const { document } = parseYaml(path, text);
  const refuse = (why: string): CommandError =>
    new CommandError(exitCodes.badData, `${path} is not a baseline of this version of ktck: ${why}.`);
  const content = contentOf(() => document.toJS(), refuse) as { failures?: unknown } | null;
  // As people write a list without entries: only comments, or `failures:` without a value.
  if (content === null) return emptyBaseline;
  const hasNone =
    content.failures === null || (Array.isArray(content.failures) && content.failures.length === 0);
  const baseline = checked<Baseline>(
    baselineSchema,
    hasNone ? { ...emptyBaseline, ...content, failures: [] } : content,
    refuse,
  );
  return { ...baseline, failures: baseline.failures.flatMap(withCurrentCases) };
}

/** A replaced case gets a row of its own, because its cell describes the same bug in another way. */
function withCurrentCases(row: BaselineRow): BaselineRow[] {
  const kept = row.cases.filter((name) => !replacedCases.has(name));
  if (kept.length === row.cases.length) return [row];
  const moved = row.cases
    .flatMap((name) => replacedCases.get(name) ?? [])
    .map(({ result, diagnosis }) => ({ ...row, ...(!isOfVerdict(row) && { diagnosis }), cases: [result] }));
  return kept.length > 0 ? [{ ...row, cases: kept }, ...moved] : moved;
}

/** Writes a baseline with a comment that explains it. The comments of the user stay. */
export function writeBaseline(path: string, baseline: Baseline): void {
  const comment =
    '# Known failures for `ktck run --baseline`. Edit "reason", "issue" and "intermittent"; `ktck baseline update` writes the rest.\n';
  const former = existsSync(path) ? readText(path, 'The baseline').replace(/\r\n?/g, '\n') : '';
  const document = new Document(baseline);
  copyComments(parseDocument(former.replace(/^# Known failures for `ktck.*\n/m, '')), document, [
    'requirement',
    'diagnosis',
  ]);
  writeOutputFile(path, `${comment}${document.toString({ lineWidth: 0 })}`);
}
