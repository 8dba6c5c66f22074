/**
 * Checks spec/challenges.json, which lists disagreements with verdicts: its form, and that each is about a
 * requirement and cases that exist.
 */
import { Ajv2020 } from 'ajv/dist/2020.js';
import schema from '../../../spec/schemas/challenge.schema.json' with { type: 'json' };
import type { Challenge } from '../../judging/report.ts';
import type { Finding, Ledger } from './model.ts';

export function soundChallenges({ challenges, requirements, cases }: Ledger): Finding[] {
  const finding = (id: string, message: string): Finding => ({
    gate: 'challenge',
    id,
    message: `spec/challenges.json: ${id} ${message}`,
  });
  const validate = new Ajv2020({ strict: true }).compile<Challenge[]>(schema);
  if (!validate(challenges)) {
    const { instancePath, message } = validate.errors![0]!;
    return [finding(instancePath || 'the file', String(message))];
  }
  const ids = challenges.map(({ id }) => id);
  return challenges.flatMap(({ id, requirement, cases: disputed = [] }, at) => {
    const checking = cases.filter(({ checks }) => checks.includes(requirement)).map((one) => one.id);
    const others = disputed.filter((name) => !checking.includes(name));
    return [
      ...(ids.indexOf(id) === at ? [] : [finding(id, 'is used twice')]),
      ...(requirements.has(requirement) ? [] : [finding(id, `names ${requirement}, which does not exist`)]),
      ...others.map((name) => finding(id, `names ${name}, which does not check ${requirement}`)),
    ];
  });
}
