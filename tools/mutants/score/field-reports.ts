/**
 * `npm run mutants -- --fields --reports`: runs cases and one emulated client with a drawn fault, and judges
 * the report.
 */

import { openSimulated } from '../../../adapters/reference/reference-adapter.ts';
import type { CaseDefinition } from '../../../conformance/case.ts';
import type { CaseResult } from '../../../conformance/judging/result.ts';
import { cellsOf } from '../../../conformance/reports/client-cells.ts';
import { entriesOf } from '../../../conformance/reports/entries.ts';
import type { Entry } from '../../../conformance/reports/entry.ts';
import { isLoss } from '../../../conformance/reports/severity.ts';
import { clientFeatureCase } from '../../../conformance/testkit/emulated-clients/client-feature-case.ts';
import { clientFeatures } from '../../../conformance/testkit/emulated-clients/client-features.ts';
import { knownClients } from '../../../conformance/testkit/emulated-clients/clients.ts';
import { runLimited } from '../limited/limited-run.ts';
import { tryBugs } from '../try-bugs.ts';
import { drawFault, type FaultDraw, seenCases, wordsOf } from './field-faults.ts';
import { progress } from './journal.ts';
import type { ScoreRequest } from './score-request.ts';

const mostEntries = 3;
/** The first cases always run, and the others while none has failed. */
const [firstCases, mostCases, mostWholeCases] = [20, 60, 3];
/** With these a consumer skips records, or reads none. */
const hidesRecords = /^wrong:(ListOffsets\S*\.offset:higher|Fetch\.responses(\.partitions(\.records)?)?:)/;

/**
 * Runs one emulated client and some cases that meet the fault on one broker, and returns the entries of their
 * report. A whole run can have more entries.
 */
export async function entriesAfterRun(
  { name, cases, wholeCases = [] }: FaultDraw,
  clientName: string,
): Promise<Entry[]> {
  const run = (some: readonly CaseDefinition[]): Promise<readonly CaseResult[]> =>
    runLimited({ names: [name], brokers: 1 }, some, { openReference: openSimulated });
  const { key, without } = knownClients.find((client) => client.name === clientName)!;
  const clientResults = await run(
    clientFeatures
      .filter((feature) => !without?.includes(feature))
      .map((feature) => ({ ...clientFeatureCase(feature), axes: { client: [key] } })),
  );
  const results: CaseResult[] = [];
  const parts = [
    cases.slice(0, firstCases),
    cases.slice(firstCases, mostCases),
    wholeCases.slice(0, mostWholeCases),
  ];
  for (const part of parts.filter(({ length }) => length > 0)) {
    results.push(...(await run(part)));
    if (entriesOf({ cases: results }).length > 0) break;
  }
  return entriesOf({
    cases: [...clientResults, ...results],
    summary: { clients: cellsOf(clientResults) ?? [] },
  });
}

/** Whether the entry shows the API of the fault, and its field, error or header. */
function names({ exchange, found, title }: Entry, fault: string): boolean {
  const [kind, what = '', error = ''] = fault.split(':');
  const [api, ...path] = what.split('.');
  const text = `${title} ${found} ${exchange?.field?.replace(/^[^:]*\./, '') ?? ''}`;
  const wanted = { header: 'response header', rejects: error }[kind!] ?? path.at(-1)!;
  return exchange?.api === api && wordsOf(wanted).test(text);
}

/** What is wrong with the report; nothing if it is good. */
export function flawsOf(entries: readonly Entry[], fault: string): string[] {
  const [first] = entries;
  if (!first) return ['no entry'];
  return [
    ...(names(first, fault) ? [] : [`the first entry is ${first.name}: ${first.found}`]),
    ...(entries.length > mostEntries
      ? [`${entries.length} entries: ${entries.map(({ name }) => name)}`]
      : []),
  ];
}

export const falseLossIn = (entries: readonly Entry[], fault: string): Entry | undefined =>
  hidesRecords.test(fault) ? undefined : entries.find(isLoss);

/** Returns the exit code: 1 if fewer than 90 % of the reports are good, or one has a false loss. */
export async function runReports({ only, cases, size, seed: firstSeed }: ScoreRequest): Promise<number> {
  progress('Running the cases without a fault.');
  const seen = await seenCases(cases);
  const draws = Array.from({ length: size }, (_, at) => firstSeed + at).flatMap((seed) => {
    const draw = drawFault(seed, seen, only);
    return draw ? [{ ...draw, seed }] : [];
  });
  if (draws.length < size) {
    progress('The selected cases meet no such fault. Names look like wrong:Fetch.sessionId:zero.');
    return 64;
  }
  const results = await tryBugs(
    draws,
    async (draw) => {
      const entries = await entriesAfterRun(draw, knownClients[draw.seed % knownClients.length]!.name);
      return {
        count: entries.length,
        flaws: flawsOf(entries, draw.name),
        loss: falseLossIn(entries, draw.name),
      };
    },
    {
      lines: ({ count, flaws, loss }, { seed, name }) => [
        `--seed ${seed} --sample 1: ${name}, ${count} entries`,
        ...flaws,
        ...(loss ? [`false loss: ${loss.name} in ${loss.cases[0]?.id}`] : []),
      ],
    },
  );
  const good = results.filter(({ flaws }) => flaws.length === 0).length;
  const withLoss = results.filter(({ loss }) => loss).length;
  process.stdout.write(
    `${good} of ${size} reports begin with the fault and have at most ${mostEntries} entries; ${withLoss} have a false loss.\n`,
  );
  return good >= 0.9 * size && withLoss === 0 ? 0 : 1;
}
