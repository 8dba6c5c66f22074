/** Writes the index of conformance/runner/case-index.ts, with one line for each case. */
import type { CaseFacts } from '../conformance/case.ts';
import { clientCases } from '../conformance/other-subjects/client-cases/client-cases.ts';
import { libraryCases } from '../conformance/other-subjects/library-cases/library-cases.ts';
import { caseDigest } from '../conformance/runner/case-result.ts';
import { loadSuite } from '../conformance/runner/suite.ts';

const lineOf = (definition: CaseFacts): string =>
  JSON.stringify({ ...definition, digest: caseDigest(definition) });

export async function caseIndexFile(): Promise<Map<string, string>> {
  const lists = Object.entries({
    brokers: await loadSuite(),
    libraries: libraryCases,
    clients: clientCases,
  }).map(([kind, cases]) => `"${kind}": [\n${cases.map(lineOf).join(',\n')}\n]`);
  return new Map([['conformance/runner/case-index.json', `{\n${lists.join(',\n')}\n}\n`]]);
}
