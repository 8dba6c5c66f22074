/**
 * Names a check so that two runs can compare how often it has held, as in `TXN-009 error code of EndTxn v3`.
 * The name omits numbers and the prefix of topics, which may differ in every run.
 */

import { withoutSecrets } from '../../driver/security/secrets.ts';

export const topicPrefix = /ktck-[0-9a-f]{8}-(\d-|b-)*([0-9a-f]{6}-)?/g;

export const checkName = (requirement: string, label = 'the value'): string =>
  `${requirement} ${withoutSecrets(label)
    .replace(topicPrefix, '…')
    .replace(/\b\d+\b/g, 'N')}`;

export const requirementIn = (name: string): string => name.split(' ', 1)[0]!;

/** A failed check with a label like `whether the topic exists`, as a statement of what was observed. */
export function statementOfQuestion(label = '', actual = ''): string | undefined {
  const [, statement] = /^whether (.*?),?$/.exec(label) ?? [];
  if (statement === undefined) return undefined;
  if (actual === 'true') return `unexpectedly, ${statement}`;
  return actual === 'false' ? `expected, but not seen: ${statement}` : undefined;
}
