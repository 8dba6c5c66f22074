/**
 * `docs/generated/response-fields.json`: for each field of a response, a case that notices when the field is
 * wrong.
 */
import { readFileSync, writeFileSync } from 'node:fs';

/** A case that fails or, if only a SHOULD is about the field, warns. */
export type Notice = readonly [caseId: string, verdict: 'fail' | 'warn'];

export interface FieldRecord {
  readonly commit: string;
  /** `null` if no case notices the field. */
  readonly fields: Readonly<Record<string, Notice | null>>;
}

const file = new URL('../../../docs/generated/response-fields.json', import.meta.url);

export const readFields = (): FieldRecord => JSON.parse(readFileSync(file, 'utf8')) as FieldRecord;

/** One line for each field, so that two changes seldom conflict. */
export function writeFields({ commit, fields }: FieldRecord): void {
  const lines = Object.entries(fields).map(([name, notice]) => `"${name}": ${JSON.stringify(notice)}`);
  writeFileSync(file, `{"commit": "${commit}", "fields": {\n${lines.join(',\n')}\n}}\n`);
}
