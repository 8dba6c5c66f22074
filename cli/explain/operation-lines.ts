/** Explains an operation on a library: its fields, chapters and cases. */

import { asTyped } from '../../conformance/driver/as-typed.ts';
import {
  type FieldSchema,
  fieldsOf,
  meaningOfField,
  withoutStateFields,
} from '../../conformance/driver/library/fields.ts';
import { libraryMeanings } from '../../conformance/driver/library/meanings.ts';
import { operationsOfChapter } from '../../conformance/driver/library/mechanisms.ts';
import { type LibraryOperationName, libraryOperations } from '../../conformance/driver/library/operations.ts';
import { freedomsOf } from '../../conformance/other-subjects/library-cases/decision-fields.ts';
import { plainText } from '../../conformance/reports/traceability/glossary.ts';
import { readChapters } from '../../conformance/reports/traceability/sources.ts';
import { caseIndex } from '../../conformance/runner/case-index.ts';
import { packageFolder } from '../tool.ts';
import { shownPath } from './code-lines.ts';
import { section, wrap } from './layout.ts';

/** Wraps a text, and indents all its lines but the first. */
const hanging = (text: string): string[] => wrap(text, 94).replaceAll('\n', '\n    ').split('\n');

/** Describes each field of an operation's arguments or result. */
const fieldLines = (name: string, side: 'args' | 'ok', schema: FieldSchema): string[] =>
  fieldsOf(schema).flatMap(([path, type]) =>
    hanging(`${path} (${plainText(type)}): ${plainText(meaningOfField(name, side, path, libraryMeanings))}`),
  );

/** Explains an operation of a library's adapter, with its fields and cases. */
export function operationLines(name: LibraryOperationName): string[] {
  const { does, args, ok } = libraryOperations[name];
  const chapters = readChapters(packageFolder).filter(({ slug }) => operationsOfChapter(slug).includes(name));
  const cases = caseIndex.libraries.filter(({ operations, anyOperations = [] }) =>
    [...operations, ...anyOperations].includes(name),
  );
  return [
    `${name}, an operation on a library`,
    '',
    wrap(plainText(does)),
    '',
    ...section(
      'Request (an int64 is a decimal string, and bytes are base64)',
      fieldLines(name, 'args', args.schema),
    ),
    ...section('Answer', fieldLines(name, 'ok', withoutStateFields(ok.schema))),
    ...section('More than one answer is allowed', freedomsOf(name).flatMap(hanging)),
    ...section(
      'Specified in',
      chapters.map(({ title, path }) => `${title}: ${shownPath(path)}`),
    ),
    ...section(
      'Cases',
      cases.map(({ id }) => id),
    ),
    ...section('Next', [
      `${shownPath('docs/guides/write-an-adapter.md')} shows an adapter`,
      asTyped("ktck run 'stdio:python3 adapter.py'"),
    ]),
  ];
}
