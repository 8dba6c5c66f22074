/**
 * The page `docs/generated/response-fields.md`: for each field of a response, the case that checks it or the
 * reason why it is free.
 */
import { withCommit } from '../../../conformance/reports/traceability/measured-commit.ts';
import { freeFields, whyFree } from '../../../spec/free-fields.ts';
import type { FieldRecord, Notice } from './field-record.ts';

type Row = readonly [field: string, notice: Notice | null];

const apiOf = (field: string): string => field.split('.')[0]!;

export function fieldsPage({ commit, fields }: FieldRecord): string {
  const rows = Object.entries(fields);
  const prescribed = rows.filter(([field]) => whyFree(field) === undefined);
  const count = (verdict: string | undefined): number =>
    prescribed.filter(([, notice]) => notice?.[1] === verdict).length;
  const apis = [...new Set(rows.map(([field]) => apiOf(field)))];
  const section = (api: string): string =>
    [`### ${api}`, '', '| field | case |', '|---|---|']
      .concat(rows.filter(([field]) => apiOf(field) === api).map(rowOf))
      .join('\n');
  const page = `# Fields of responses

The ${apis.length} APIs that the reference broker serves have ${rows.length} fields in their responses. If one of them is wrong, a case fails for ${count('fail')} and warns for ${count('warn')}, about which
there is only a SHOULD. ${rows.length - prescribed.length} are free, and ${count(undefined)} are neither checked nor free.

\`\`\`sh
npm run mutants -- --fields --write
\`\`\`

The command changes one field in all responses of the simulated reference, in every version and entry: a number by one, a time by a day, an error code to another, a flag to its
opposite, a text by one letter. A list loses its last entry. So a case notices a field that is always wrong; that does not show that it is checked in every version and situation.
With \`--changed\` or \`--select\` it renews only a part of this page, so entries can be older than the commit below; \`--own\` tries them all again.

## Free fields
No requirement prescribes their values, except where one names the field for a situation. Clients must not depend on them.

| fields | why |
|---|---|
${freeFields.map(({ fields: names, why }) => `| ${names.map((name) => `\`${name}\``).join(', ')} | ${why} |`).join('\n')}

## All fields

${apis.map(section).join('\n\n')}
`;
  return withCommit(page, commit);
}

function rowOf([field, notice]: Row): string {
  const checked = notice ? `${notice[0]}${notice[1] === 'warn' ? ' (warns)' : ''}` : '**none**';
  const cell = whyFree(field) === undefined ? checked : '[free](#free-fields)';
  return `| \`${field.slice(apiOf(field).length + 1)}\` | ${cell} |`;
}
