/**
 * Reads and writes baselines (`ktck.baseline.yaml`).
 *
 * Errors  `CommandError` 65 with one sentence that names the file and what was expected.
 * Source  spec/schemas/baseline.schema.json
 */

import { existsSync, statSync } from 'node:fs';
import { Document, parseDocument } from 'yaml';
import type { Explanation } from '../../conformance/judging/result.ts';
import type { Baseline, BaselineRow } from '../../conformance/reports/baseline/baseline.ts';
import { upgradedBaseline } from '../../conformance/reports/baseline/earlier-baselines.ts';
import { apis } from '../../spec/protocol/api-keys.ts';
import { didYouMean } from '../../spec/protocol/similar-name.ts';
import baselineSchema from '../../spec/schemas/baseline.schema.json' with { type: 'json' };
import { CommandError, exitCodes } from '../exit.ts';
import { writeOutputFile } from './output-file.ts';
import { checked, contentOf, type Rejected } from './schema-check.ts';
import { readText } from './text-input.ts';
import { copyComments } from './yaml-comments.ts';
import { lineOf, parseYaml, refusalAt } from './yaml-file.ts';

type BaselineFile = Omit<Baseline, 'failures' | 'wholeRows'> & {
  readonly failures: readonly (BaselineRow | Explanation)[];
};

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
  // As people write a list without entries: only comments, or `failures:` without a value.
  if (content === null) return emptyBaseline;
  const hasNone =
    content.failures === null || (Array.isArray(content.failures) && content.failures.length === 0);
  const { failures, ...rest } = checked<BaselineFile>(
    baselineSchema,
    hasNone ? { ...emptyBaseline, ...content, failures: [] } : content,
    refuse,
  );
  for (const [at, { api, requirement }] of failures.entries()) {
    const fault = api === undefined ? undefined : faultOfApiRow(api, requirement);
    if (fault !== undefined)
      throw refusalAt(path, lineOf(document, ['failures', `${at}`, 'api'], lines), fault);
  }
  const wholeRows = failures.filter((row) => !('cases' in row));
  return upgradedBaseline({
    ...rest,
    failures: failures.filter((row) => 'cases' in row),
    ...(wholeRows.length > 0 && { wholeRows }),
  });
}

/** Says what is wrong with a baseline's row for a whole API, if anything. */
function faultOfApiRow(api: string, requirement: string | undefined): string | undefined {
  const names: string[] = apis.map(({ name }) => name);
  if (!names.includes(api)) return `Kafka has no API ${JSON.stringify(api)}${didYouMean(api, names)}`;
  return requirement && `a row has both ${requirement} and ${api}: give each a row of its own`;
}

/** Writes a baseline with a comment that explains it. The comments of the user stay. */
export function writeBaseline(path: string, { wholeRows = [], ...baseline }: Baseline): void {
  const comment =
    '# Known failures for `ktck run --baseline`. Edit "reason", "issue", "onPurpose", "intermittent" and the rows without cases; `ktck baseline update` writes the rest.\n';
  const former = existsSync(path) ? readText(path, 'The baseline').replace(/\r\n?/g, '\n') : '';
  const failures = [...wholeRows, ...baseline.failures.map(({ pattern: _pattern, ...row }) => row)];
  const content = { ...baseline, failures, applicable: undefined };
  const document = new Document(content, { aliasDuplicateObjects: false });
  copyComments(parseDocument(former.replace(/^# Known failures for `ktck.*\n/m, '')), document, [
    'requirement',
    'api',
    'diagnosis',
  ]);
  writeOutputFile(path, `${comment}${document.toString({ lineWidth: 0 })}`);
}
