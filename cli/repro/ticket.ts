/** Writes the text of a ticket about a known bug, for the issue tracker of Apache Kafka. */
import type { BugEntry } from '../../conformance/reports/bug-entries.ts';
import type { JavaProgram } from './java-program.ts';

const programText = ({ fileName }: JavaProgram): string =>
  `The attached ${fileName} needs JDK 17 and the jars of Kafka 4.3 or 4.4, and no running broker. It runs a control and then the failing steps, prints both results, and exits with 1 if it shows the bug.

    java -cp "$KAFKA_HOME/libs/*" ${fileName}`;

/** Returns plain text whose first two lines are fields of the ticket. The rest is its description. */
export function ticketText(bug: BugEntry, program: JavaProgram | undefined): string {
  const { promise, cause, passedOn, upstream, statusNote = '' } = bug;
  const sections = {
    'Existing ticket':
      upstream && `Add this to ${upstream} instead of opening a new ticket. ${statusNote}`.trim(),
    Problem: `${bug.symptom}\nCondition: ${bug.condition}.`,
    'Documented behaviour': promise && `${promise.says} (${promise.source})`,
    Program: program && programText(program),
    'Steps on a cluster': bug.steps.map((step, at) => `${at + 1}. ${step}`).join('\n'),
    Expected: bug.expected,
    Observed: bug.evidence.map(({ shows }) => shows).join('\n'),
    'Not observed on': passedOn?.join(', '),
    'Cause, as concluded from the source': cause && `${cause.says} (${cause.source})`,
  };

  const fields = `Summary: ${bug.title}\nAffects versions: ${bug.reproducedOn.join(', ')}`;
  const description = Object.entries(sections).flatMap(([title, text]) => (text ? `${title}:\n${text}` : []));
  return `${[fields, ...description].join('\n\n')}\n`;
}
