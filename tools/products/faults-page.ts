/**
 * The page docs/generated/faults.md: the known bugs of Apache Kafka, and links to the violations of other
 * released software.
 *
 * Source  spec/known-faults.json and the committed verdicts.
 */
import { programReleases } from '../../cli/repro/java-program.ts';
import { asTyped } from '../../conformance/driver/as-typed.ts';
import { appliesTo } from '../../conformance/driver/subject/releases.ts';
import {
  type BugEntry,
  bugEntries,
  entryMarkdown,
  isRepeatable,
  releasesText,
  statusText,
} from '../../conformance/reports/bug-entries.ts';
import { bugTitle, violatedBy } from '../../conformance/reports/known-bugs.ts';
import { isApacheKafka, isReference } from '../../conformance/reports/traceability/matrix.ts';
import type { Ledger, Product } from '../../conformance/reports/traceability/model.ts';
import { anchorOf, productName, productPath } from '../../conformance/reports/traceability/product-page.ts';
import { setupOf } from '../../conformance/reports/traceability/product-setups.ts';
import { requirementLink } from '../../conformance/reports/traceability/render.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';

/** The headings for current releases by the harm of their bugs, the worst first. */
const headings: Readonly<Record<string, string>> = {
  'lost records': 'Lost records',
  'wrong data': 'Wrong data for consumers',
  outage: 'Outages of a replica, a partition, a group or a user',
  'wrong response': 'Wrong responses with no observed harm',
  'damaged files': 'Weaknesses after damage to files',
};

const isCurrent = ({ reproducedOn }: BugEntry): boolean =>
  reproducedOn.some((release) => appliesTo(release, newestRelease, undefined));

const inCurrentReleases = bugEntries.filter(isCurrent);
const afterDamage = inCurrentReleases.filter(({ harm }) => harm === 'damaged files');
/** The bugs that are counted: they harm someone, need no damage from outside, and can be shown again. */
export const currentFaults = inCurrentReleases.filter(
  (bug) => !afterDamage.includes(bug) && bug.harm !== 'wrong response' && isRepeatable(bug),
);
export const olderFaults = bugEntries.filter((bug) => !isCurrent(bug));

/** The figures of the README and of this page. */
export const faultCounts = {
  current: currentFaults.length,
  losing: currentFaults.filter(({ harm }) => harm === 'lost records').length,
  damaged: afterDamage.length,
  unproven: inCurrentReleases.length - currentFaults.length - afterDamage.length,
  knownUpstream: currentFaults.filter(({ status }) => status !== 'not reported').length,
  older: olderFaults.length,
};

function summaryItem(bug: BugEntry): string {
  const link = `[${bug.id}](#${anchorOf(bugTitle(bug))})`;
  const facts = `${releasesText(bug)}; ${statusText(bug)}.`;
  return `- **${link}** ${bug.symptom}<br>Condition: ${bug.condition}. ${facts}`;
}

function faultSection(ledger: Ledger, bug: BugEntry): string {
  const violated = violatedBy(bug).map((id) => requirementLink(ledger, id));
  return `### ${bugTitle(bug)}\n${entryMarkdown(bug).replaceAll(asTyped('ktck '), 'ktck ')}\n\n**Requirements:** ${violated.join(', ')}.`;
}

/** No row if the product violates no MUST. */
function violationRow({ verdicts }: Product, kind: string, page: string): string[] {
  const violated = Object.values(verdicts.requirements).filter((state) => state === 'covered-fail').length;
  return violated === 0 ? [] : [`| [${productName(verdicts)}](${page}) | ${kind} | ${violated} |`];
}

export function faultsPage(ledger: Ledger): string {
  const brokers = ledger.products
    .filter((product) => !isApacheKafka(product) && !isReference(product))
    .flatMap((product) => violationRow(product, setupOf(product).kind, productPath(product)));
  const clients = ledger.clients.flatMap((client) =>
    violationRow(client, 'client library', `clients.md#${anchorOf(productName(client.verdicts))}`),
  );
  const groups = [
    ...Object.entries(headings).map(([harm, heading]) => ({
      heading,
      bugs: inCurrentReleases.filter((bug) => bug.harm === harm),
    })),
    { heading: 'Only older releases', bugs: olderFaults },
  ];
  const lists = groups.map(({ heading, bugs }) => `### ${heading}\n${bugs.map(summaryItem).join('\n')}`);
  const entries = groups.flatMap(({ bugs }) => bugs.map((bug) => faultSection(ledger, bug)));
  const { current, losing, damaged, unproven, knownUpstream, older } = faultCounts;

  return `# Bugs found in released software

The cases show **${current} bugs in Apache Kafka ${newestRelease}**, ${losing} of which lose records. Each of them harms someone and can be shown again. The page also lists ${unproven} deviations for which that is not proven, ${damaged} weaknesses after files were damaged from outside, ${older} bugs that only older releases have, and violations in [other brokers and client libraries](#other-brokers-and-client-libraries).

Others have reported ${knownUpstream} of the ${current} bugs to the Apache Kafka project. This project has reported none, and "not reported" means that we know of no ticket. Harms and causes are model-labelled.

## Apache Kafka

${lists.join('\n\n')}

## Reproduce a bug

\`\`\`sh
ktck explain FAULT-9   # prints its entry
ktck repro FAULT-9     # downloads and starts the release; needs JDK 17 and Maven
\`\`\`

\`repro\` prints the failure and exits with 1. It leaves the folder \`.ktck/FAULT-9\` with the steps, the report, and the settings, log and data of each node.
Its subfolder \`ticket\` has the text of a ticket. If the bug loses records or gives consumers wrong data in current releases, it also has one Java file, which runs the steps and a control with only Kafka's jars:

\`\`\`sh
java -cp "$KAFKA_HOME/libs/*" Fault9.java
\`\`\`

\`npm run test:external -- --only bug-programs\` checks these programs on ${programReleases.join(', ')}.

Add \`apache-kafka@3.9.2\` to \`repro\` to try another release. In a clone, \`ktck\` is \`npm run ktck --\`. In \`ktck run\`, a [known bug](../verdicts.md#known-bugs-of-apache-kafka) does not count for the exit code.

## Entries
Each entry separates what was observed from the cause, which we concluded from Kafka's source. The rates were measured on two busy cores. Promises are restated from their sources; the settings and the Javadoc are those of 4.3.1.

The steps assume a controller on a node of its own, so that any broker can be stopped. Tiered topics need \`remote.log.storage.system.enable=true\` on the controller too, and the plug-in \`LocalTieredStorage\` from the test jar of \`kafka-storage\`.
A value of 1000 for \`remote.log.manager.task.interval.ms\` and \`log.retention.check.interval.ms\` shortens their waits.

${entries.join('\n\n')}

## Other brokers and client libraries
On the site each name leads to the violations, with their bytes and a command that repeats the test. This project has not reported them to the maintainers.
One bug can violate several requirements, and a test double may omit a behaviour on purpose.

| product | kind | MUST requirements violated |
|---|---|--:|
${[...brokers, ...clients].join('\n')}
`;
}
