/**
 * Checks that no link of a requirement is missing, for example that every MUST has code, a case and a mutant.
 * `npm run check` runs these checks, and `gates.test.ts` has a defect for each. A *gate* is one check. The
 * *ledger* has all links (`model.ts`): a *mark* is a comment in the code that names a requirement, and a
 * *splice* is its marker `{{ID}}` in a chapter.
 *
 * Source  The rules follow those of duvet: resolve ids, hash texts, and report outdated exemptions.
 */
import { createHash } from 'node:crypto';
import { featureOf } from '../../../spec/features/index.ts';
import { clausesOf } from '../../../spec/requirements/clauses.ts';
import type { Requirement } from '../../../spec/requirements/define.ts';
import type { Evidence } from '../../../spec/requirements/exemptions.ts';
import { soundChallenges } from './challenges.ts';
import type { Finding, Ledger } from './model.ts';

export type Gate = (ledger: Ledger) => Finding[];

/** The hash of a requirement's level and text, as the lock stores it. */
export function sentenceHash(requirement: Requirement): string {
  return createHash('sha256').update(`${requirement.level}\n${requirement.text}`).digest('hex').slice(0, 16);
}

/** Neither a response nor a file nor a restart shows a violation. */
const isHidden = (requirement: Requirement | undefined): boolean =>
  requirement?.seenBy.every((door) => door === 'mechanism') ?? false;

const isLive = (requirement: Requirement | undefined): boolean =>
  requirement !== undefined && !requirement.status;

/** Every id in code, cases, mutants, chapters and exemptions belongs to a requirement that is in force. */
const unknownIds: Gate = (ledger) => {
  const used = [
    ...ledger.marks.map((mark) => ({ id: mark.id, where: `${mark.path}:${mark.line}` })),
    ...ledger.cases.flatMap((one) => one.checks.map((id) => ({ id, where: one.path }))),
    ...ledger.mutants.map((mutant) => ({ id: mutant.requirement, where: `mutant ${mutant.id}` })),
    ...ledger.chapters.flatMap((c) => c.splices.map((s) => ({ id: s.id, where: `${c.path}:${s.line}` }))),
    ...ledger.vectors.flatMap((vector) => vector.requirements.map((id) => ({ id, where: vector.path }))),
    ...ledger.ambiguities.flatMap((entry) => entry.requirements.map((id) => ({ id, where: entry.id }))),
    ...[...ledger.exemptions.keys()].map((id) => ({ id, where: 'exemptions' })),
  ];
  return used
    .filter(({ id }) => !isLive(ledger.requirements.get(id)))
    .map(({ id, where }) => ({
      gate: 'unknown-id',
      id,
      message: `${where} names ${id}, which is not a requirement in force: correct the id, or remove it there`,
    }));
};

/** Each requirement in force stands in exactly one chapter, once. */
const splicedOnce: Gate = (ledger) => {
  const places = new Map<string, string[]>();
  for (const chapter of ledger.chapters) {
    for (const splice of chapter.splices) {
      places.set(splice.id, [...(places.get(splice.id) ?? []), `${chapter.path}:${splice.line}`]);
    }
  }
  const findings: Finding[] = [];
  for (const [id, requirement] of ledger.requirements) {
    const found = places.get(id) ?? [];
    if (requirement.status || found.length === 1) continue;
    const message =
      found.length === 0
        ? `${id} is in no chapter: add {{${id}}} to one in spec/text`
        : `${id} is in several places: ${found.join(' and ')}`;
    findings.push({ gate: found.length === 0 ? 'orphan-id' : 'duplicate-splice', id, message });
  }
  return findings;
};

/** Case and mutant ids are unique. */
const uniqueIds: Gate = (ledger) => {
  const findings: Finding[] = [];
  for (const [kind, ids] of [
    ['case', ledger.cases.map((one) => one.id)],
    ['mutant', ledger.mutants.map((mutant) => mutant.id)],
  ] as const) {
    const seen = new Set<string>();
    for (const id of ids) {
      if (seen.has(id))
        findings.push({ gate: 'duplicate-id', id, message: `${kind} ${id} is defined twice` });
      seen.add(id);
    }
  }
  return findings;
};

/** The evidence of a requirement. Vectors count as a case if the runner cannot observe a violation. */
export function evidenceOf(ledger: Ledger, id: string): Record<Evidence, boolean> {
  return {
    code: ledger.marks.some((mark) => mark.id === id),
    case:
      ledger.cases.some((one) => one.checks.includes(id)) ||
      (isHidden(ledger.requirements.get(id)) &&
        ledger.vectors.some((vector) => vector.requirements.includes(id))),
    mutant: ledger.mutants.some((mutant) => mutant.requirement === id),
  };
}

const howToAdd: Readonly<Record<Evidence, string>> = {
  code: 'name the id in a comment at the deciding line in reference/',
  case: 'check it in a case in conformance/suites',
  mutant: 'add one in conformance/mutants/source/chapters',
};

/** A MUST has code, a case and a mutant, or an exemption for what it lacks. */
const mustHasEvidence: Gate = (ledger) => {
  const findings: Finding[] = [];
  for (const [id, requirement] of ledger.requirements) {
    if (requirement.status || requirement.level !== 'MUST') continue;
    const has = evidenceOf(ledger, id);
    const excused = ledger.exemptions.get(id)?.missing ?? [];
    for (const kind of ['code', 'case', 'mutant'] as const) {
      if (has[kind] || excused.includes(kind)) continue;
      findings.push({
        gate: `must-without-${kind}`,
        id,
        message: `${id} is a MUST without ${kind}: ${howToAdd[kind]}, or add an exemption in spec/requirements/exemptions.ts`,
      });
    }
  }
  return findings;
};

/** The features whose requirements are not about the data that a broker keeps. */
const besideStoredData: readonly (string | undefined)[] = ['authentication', 'authorization', 'clients'];

/** Whether the requirement protects the data of a broker, and can have a mutant. */
function needsEachClause({ exemptions }: Ledger, id: string, { harm, level, status }: Requirement): boolean {
  if (exemptions.get(id)?.missing.includes('mutant')) return false;
  return harm === 'data' && level !== 'MAY' && !status && !besideStoredData.includes(featureOf(id)?.id);
}

/**
 * Each clause of such a requirement has a mutant, and no mutant names a clause that its requirement lacks.
 */
const clausesHaveMutants: Gate = (ledger) =>
  [...ledger.requirements].flatMap(([id, requirement]) => {
    const clauses = clausesOf(requirement).map((_, at) => at + 1);
    const named = ledger.mutants.flatMap((mutant) => (mutant.requirement === id && mutant.clause) || []);
    if (clauses.length === 1 && evidenceOf(ledger, id).mutant) named.push(1);
    const missing = needsEachClause(ledger, id, requirement)
      ? clauses.filter((each) => !named.includes(each))
      : [];
    const messages = [
      ...missing.map((clause) => `clause ${clause} of ${id} has no mutant: add one with "clause": ${clause}`),
      ...named
        .filter((clause) => !clauses.includes(clause))
        .map((clause) => `a mutant names clause ${clause} of ${id}, which has only ${clauses.length}`),
    ];
    return messages.map((message) => ({ gate: 'clause', id, message }));
  });

/**
 * A file names a requirement either at the lines that decide or, if no single line does, at the declaration.
 */
const markedOnce: Gate = (ledger) => {
  const lines = new Map(
    ledger.marks.filter(({ kind }) => kind === 'line').map((mark) => [`${mark.id} ${mark.path}`, mark.line]),
  );
  return ledger.marks.flatMap(({ kind, id, path, line }) => {
    const decides = kind === 'declaration' ? lines.get(`${id} ${path}`) : undefined;
    if (decides === undefined) return [];
    const message = `${path}:${line} names ${id} with @requirement, and line ${decides} decides it: remove the tag`;
    return [{ gate: 'repeated-mark', id, message }];
  });
};

/** No exemption for evidence that exists, or for a requirement that is not a MUST. */
const staleExemption: Gate = (ledger) => {
  const findings: Finding[] = [];
  for (const [id, exemption] of ledger.exemptions) {
    if (ledger.requirements.get(id)?.level !== 'MUST') {
      findings.push({ gate: 'stale-exemption', id, message: `${id} is not a MUST and needs no exemption` });
      continue;
    }
    const has = evidenceOf(ledger, id);
    for (const kind of exemption.missing.filter((kind) => has[kind])) {
      findings.push({
        gate: 'stale-exemption',
        id,
        message: `${id} has an exemption for its ${kind}, but the ${kind} exists: remove the exemption`,
      });
    }
  }
  return findings;
};

/**
 * The text of a requirement matches the lock. After a change its code and cases are read again, then
 * `npm run update -- --relock ID`.
 */
const lockedSentences: Gate = (ledger) => {
  const findings: Finding[] = [];
  for (const [id, requirement] of ledger.requirements) {
    const locked = ledger.lock.get(id);
    if (locked === undefined) {
      findings.push({ gate: 'unlocked', id, message: `${id} is not in the lock: run npm run update` });
    } else if (locked !== sentenceHash(requirement)) {
      const message = `the text of ${id} changed: read its code and cases again, then run npm run update -- --relock ${id}`;
      findings.push({ gate: 'sentence-changed', id, message });
    }
  }
  for (const id of ledger.lock.keys()) {
    if (!ledger.requirements.has(id)) {
      const message = `${id} was removed: ids are never reused, so mark it as withdrawn instead; if it was never on the branch main, delete its line in spec/requirements/lock.json`;
      findings.push({ gate: 'id-removed', id, message });
    }
  }
  return findings;
};

/**
 * The `from` of a mutant occurs exactly once in its file and differs from `to`, and its case checks its
 * requirement.
 */
const soundMutants: Gate = (ledger) => {
  const findings: Finding[] = [];
  const killers = new Map([
    ...ledger.cases.map(({ id, checks }) => [id, checks] as const),
    ...ledger.vectors.map(({ path, requirements }) => [path, requirements] as const),
  ]);
  for (const mutant of ledger.mutants) {
    const text = ledger.source(mutant.file);
    const fits = text === undefined ? 0 : text.split(mutant.from).length - 1;
    const say = (message: string) => findings.push({ gate: 'mutant', id: mutant.id, message });
    if (fits !== 1)
      say(`"from" occurs ${fits} times in ${mutant.file}: change it to a text that occurs there once`);
    if (mutant.from === mutant.to) say('"from" and "to" are the same: write the mistake in "to"');
    // A file of unit tests checks the requirements that it names.
    const checks = killers.get(mutant.killedBy) ?? ledger.source(mutant.killedBy)?.match(/\b[A-Z]+-\d{3}\b/g);
    if (!checks) say(`its case ${mutant.killedBy} does not exist: correct "killedBy"`);
    else if (!checks.includes(mutant.requirement))
      say(`${mutant.killedBy} does not check ${mutant.requirement}: add the id to the "checks" of that case`);
  }
  return findings;
};

/** Vectors that are named as evidence exist. */
const vectorsExist: Gate = (ledger) =>
  ledger.vectors
    .filter((vector) => !ledger.exists(vector.path))
    .map(({ path }) => ({
      gate: 'vector-missing',
      id: path,
      message: `${path} is named as evidence and does not exist`,
    }));

/** Every ambiguity that a requirement cites is registered, exactly once. */
const ambiguitiesKnown: Gate = (ledger) => {
  const ids = ledger.ambiguities.map((entry) => entry.id);
  const twice = ids.filter((id, at) => ids.indexOf(id) !== at);
  const unknown = [...ledger.requirements].filter(([, one]) => one.ambiguity && !ids.includes(one.ambiguity));
  return [
    ...twice.map((id) => ({ gate: 'ambiguity', id, message: `${id} is registered twice` })),
    ...unknown.map(([id, one]) => ({
      gate: 'ambiguity',
      id,
      message: `${id} cites ${one.ambiguity}, which is not registered`,
    })),
  ];
};

export const gates: Readonly<Record<string, Gate>> = {
  unknownIds,
  splicedOnce,
  uniqueIds,
  mustHasEvidence,
  clausesHaveMutants,
  markedOnce,
  staleExemption,
  lockedSentences,
  soundMutants,
  vectorsExist,
  ambiguitiesKnown,
  soundChallenges,
};

/** Runs every check. Without findings, every link of the ledger is complete. */
export const audit = (ledger: Ledger): Finding[] => Object.values(gates).flatMap((gate) => gate(ledger));
