/**
 * The page docs/generated/faults.md: the known bugs of Apache Kafka, and links to the violations of other
 * released software.
 *
 * Source  spec/known-faults.json and the committed verdicts.
 */
import { newestRelease } from '../../cli/subjects/releases.ts';
import { appliesTo } from '../../conformance/driver/subject/releases.ts';
import { isApacheKafka, isReference } from '../../conformance/ledger/matrix.ts';
import type { Ledger, Product } from '../../conformance/ledger/model.ts';
import { anchorOf, productName, productPath } from '../../conformance/ledger/product-page.ts';
import { flowed, requirementLink } from '../../conformance/ledger/render.ts';
import { faultTitle, violatedBy } from '../../conformance/reports/known-faults.ts';
import type { KnownFault } from '../../conformance/result.ts';
import recorded from '../../spec/known-faults.json' with { type: 'json' };

type DescribedFault = KnownFault & Required<Pick<KnownFault, 'symptom' | 'condition'>>;

const faults: readonly DescribedFault[] = recorded;

const isCurrent = ({ reproducedOn }: KnownFault): boolean =>
  reproducedOn.some((release) => appliesTo(release, newestRelease, undefined));

export const currentFaults: readonly DescribedFault[] = faults.filter(isCurrent);
export const olderFaults: readonly DescribedFault[] = faults.filter((fault) => !isCurrent(fault));

export const unconfirmedIn = (some: readonly KnownFault[]): number =>
  some.filter(({ upstream }) => upstream === undefined).length;

function summaryItem(fault: DescribedFault): string {
  const link = `[${fault.id}](#${anchorOf(faultTitle(fault))})`;
  const facts = `Reproduced on ${fault.reproducedOn.join(', ')}; ${fault.upstream ?? 'not confirmed'}.`;
  return `- **${link}** ${fault.symptom}<br>Condition: ${fault.condition}. ${facts}`;
}

const summaryList = (some: readonly DescribedFault[]): string => some.map(summaryItem).join('\n');

/** Only a subject file offers power losses. */
function subjectFor(fault: KnownFault): string {
  return fault.case === 'situations/power'
    ? '--subject tests/products/apache-kafka-cluster/ktck.subject.yaml'
    : `apache-kafka@${fault.reproducedOn.at(-1)}`;
}

function faultSection(ledger: Ledger, fault: DescribedFault): string {
  const { since, until, reproducedOn, upstream } = fault;
  const violated = violatedBy(fault).map((id) => requirementLink(ledger, id));
  return `### ${faultTitle(fault)}
${fault.symptom} This violates ${violated.join(' and ')}.

\`\`\`sh
ktck run ${subjectFor(fault)} --select ${fault.case}
\`\`\`

${fault.evidence.map(({ shows, source }) => `- ${flowed(`${shows} (${source})`)}`).join('\n')}

Reproduced on ${reproducedOn.join(', ')}, and assumed for the other releases from ${since} to before ${until}.
${upstream === undefined ? 'Not confirmed upstream.' : `Known upstream as ${upstream}.`}`;
}

/** No row if the product violates no MUST. */
function violationRow({ verdicts }: Product, kind: string, page: string): string[] {
  const violated = Object.values(verdicts.requirements).filter((state) => state === 'covered-fail').length;
  return violated === 0 ? [] : [`| [${productName(verdicts)}](${page}) | ${kind} | ${violated} |`];
}

export function faultsPage(ledger: Ledger): string {
  const brokers = ledger.products
    .filter((product) => !isApacheKafka(product) && !isReference(product))
    .flatMap((product) => violationRow(product, 'broker', productPath(product)));
  const clients = ledger.clients.flatMap((client) =>
    violationRow(client, 'client library', `clients.md#${anchorOf(productName(client.verdicts))}`),
  );
  return `# Bugs found in released software

The cases show ${currentFaults.length} bugs in current releases of Apache Kafka, ${olderFaults.length} more only in older releases, and violations in [other brokers and client libraries](#other-brokers-and-client-libraries).
Each bug is a violation of a MUST of this project's specification. **The Apache Kafka project has not confirmed ${unconfirmedIn(currentFaults)} of the current bugs and ${unconfirmedIn(olderFaults)} of the older ones.**

## Apache Kafka

### Current releases
These were reproduced on ${newestRelease} or later.

${summaryList(currentFaults)}

### Only older releases

${summaryList(olderFaults)}

Each command below downloads and starts the release, which needs JDK 17 and Maven. In a clone, \`ktck\` is \`npm run ktck --\`.
The run reports the failure as a [known bug](../verdicts.md#known-bugs-of-apache-kafka), and so exits with 0.

${faults.map((fault) => faultSection(ledger, fault)).join('\n\n')}

## Other brokers and client libraries
On the site each name leads to the violations, with their bytes and a command that repeats the test. The maintainers have not confirmed them.
One bug can violate several requirements, and a mock or a fake broker may omit a behaviour on purpose.

| product | kind | MUST requirements violated |
|---|---|--:|
${[...brokers, ...clients].join('\n')}
`;
}
