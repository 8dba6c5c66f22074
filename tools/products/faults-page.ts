/**
 * The page docs/generated/faults.md: the known faults of Apache Kafka, and links to the violations of other
 * released software.
 *
 * Source  spec/known-faults.json and the committed verdicts.
 */
import { isApacheKafka, isReference } from '../../conformance/ledger/matrix.ts';
import type { Ledger, Product } from '../../conformance/ledger/model.ts';
import { anchorOf, productName, productPath } from '../../conformance/ledger/product-page.ts';
import { flowed, requirementLink } from '../../conformance/ledger/render.ts';
import { faultTitle, violatedBy } from '../../conformance/runner/judging/known-faults.ts';
import type { KnownFault } from '../../conformance/runner/result.ts';
import recorded from '../../spec/known-faults.json' with { type: 'json' };

type DescribedFault = KnownFault & Required<Pick<KnownFault, 'symptom' | 'condition'>>;

const faults: readonly DescribedFault[] = recorded;

function summaryRow(fault: DescribedFault): string {
  const link = `[${fault.id}](#${anchorOf(faultTitle(fault))})`;
  return `| ${link} | ${fault.symptom} | ${fault.condition} | ${fault.reproducedOn.join(', ')} |`;
}

function faultSection(ledger: Ledger, fault: DescribedFault): string {
  const { since, until, reproducedOn, upstream } = fault;
  const violated = violatedBy(fault).map((id) => requirementLink(ledger, id));
  return `### ${faultTitle(fault)}
${fault.symptom} This violates ${violated.join(' and ')}.

\`\`\`sh
ktck run apache-kafka@${reproducedOn.at(-1)} --select ${fault.case}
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
  const knownUpstream = faults.filter(({ upstream }) => upstream !== undefined).map(({ id }) => id);
  return `# Faults found in released software

The cases show ${faults.length} faults of Apache Kafka, and violations in [other brokers and client libraries](#other-brokers-and-client-libraries).
A fault is a violation of a MUST of this project's specification. **Apart from ${new Intl.ListFormat('en-GB').format(knownUpstream)}, the Apache Kafka project has confirmed none of them.**

## Apache Kafka

| fault | what an application sees | needs | reproduced on |
|---|---|---|---|
${faults.map(summaryRow).join('\n')}

Each command below downloads and starts the release, which needs JDK 17 and Maven. In a clone, \`ktck\` is \`npm run ktck --\`.
The run reports the failure as a [known fault](../verdicts.md#known-faults-of-apache-kafka), and so exits with 0.

${faults.map((fault) => faultSection(ledger, fault)).join('\n\n')}

## Other brokers and client libraries
Each link leads to the violations, with their bytes and a command that repeats the test. The maintainers have not confirmed them.
One bug can violate several requirements, and a mock or a fake broker may omit a behaviour on purpose.

| product | kind | MUST requirements violated |
|---|---|--:|
${[...brokers, ...clients].join('\n')}
`;
}
