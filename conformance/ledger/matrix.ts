/** The matrix of committed verdicts: products and requirements, chapter by chapter. `npm run update` writes the page; it runs no cases. */
import { knownFaults } from '../runner/known-faults.ts';
import type { Ledger } from './model.ts';
import { knownFaultText, productName, productPath, stateTable } from './product-page.ts';
import { type Page, requirementLink } from './render.ts';

const symbol: Readonly<Record<string, string>> = {
  'covered-pass': '✓',
  'covered-fail': '✗',
  'known-fault': 'K',
  'covered-warn': '!',
  untestable: '○',
  excluded: '·',
  'not-selected': '·',
};

export const symbolOf = (state = ''): string => symbol[state] ?? state;

/** The title of these chapters was their slug. Links to its anchor stay valid. */
const formerAnchors: readonly string[] = ['controller', 'markers', 'legacy', 'groups'];

/** `docs/generated/matrix.md`. */
export function matrixPage(ledger: Ledger): Page {
  const subjects = ledger.products.map(
    (product) => `[${productName(product.verdicts)}](${productPath(product)})`,
  );
  const parts = [
    '# Matrix',
    '',
    'Each product has a page that says what works and what does not, and which commit was measured. The numbers are requirements. [Client libraries](clients.md) have a matrix of their own.',
    '',
    stateTable(
      'product',
      new Map(
        ledger.products.map(({ verdicts }, at) => [subjects[at]!, Object.values(verdicts.requirements)]),
      ),
    ),
    '',
    '✓ all cases passed · ✗ a case failed · K a [known fault](../verdicts.md#known-faults-of-apache-kafka) of the release · ! a SHOULD is violated · ○ not testable · `·` does not apply · empty: was not run.',
    '',
    ...knownFaults.flatMap((fault) => [knownFaultText(ledger, fault), '']),
  ];
  for (const chapter of ledger.chapters.filter(({ slug }) => slug !== 'clients')) {
    parts.push(
      `## ${chapter.title}`,
      '',
      ...(formerAnchors.includes(chapter.slug) ? [`<a id="${chapter.slug}"></a>`, ''] : []),
      `| requirement | ${subjects.join(' | ')} |`,
      `|---|${subjects.map(() => ':-:').join('|')}|`,
    );
    for (const { id } of chapter.splices) {
      const title = ledger.requirements.get(id)?.title.replaceAll('|', '\\|') ?? '';
      const cells = ledger.products.map(({ verdicts }) => symbolOf(verdicts.requirements[id]));
      parts.push(`| ${requirementLink(ledger, id)} ${title} | ${cells.join(' | ')} |`);
    }
    parts.push('');
  }
  return { path: 'docs/generated/matrix.md', text: parts.join('\n') };
}
