/**
 * Turns the committed recordings of requests between nodes into a page of the docs, and into diagrams in the
 * chapters of the specification. A chapter names a scenario with `<!-- recording: killed-leader -->`, and the
 * text from there to `<!-- end -->` is generated. An unknown scenario, or a block without its end, throws.
 */
import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { differencesOf, type Recorded, reasonFor } from './compare.ts';
import { diagramOf } from './steps.ts';

export const recordingsFolder = 'docs/generated/recordings';
export const zkRecordingsFolder = `${recordingsFolder}/zk`;

/** Reads the committed recordings by scenario, in the order of their names. */
export function readRecordings(root: string, folder = recordingsFolder): Map<string, Recorded> {
  const paths = globSync(`${folder}/*.json`, { cwd: root }).sort();
  return new Map(
    paths.map((path) => [
      basename(path, '.json'),
      JSON.parse(readFileSync(join(root, path), 'utf8')) as Recorded,
    ]),
  );
}

const fenced = (text: string): string => `\`\`\`text\n${text}\n\`\`\``;

/** Returns the chapter with its diagrams. Scenarios of ZooKeeper mode are named like `zk/killed-leader`. */
export function withDiagrams(chapter: string, recordings: ReadonlyMap<string, Recorded>): string {
  return chapter.replace(
    /^<!-- recording: ([a-z/-]+) -->\n(?:(?!<!--)[^\n]*\n)*?(<!-- end -->)?$/gm,
    (_, name: string, end?: string) => {
      const recorded = recordings.get(name);
      if (recorded === undefined) throw new Error(`there is no recording of ${name} in ${recordingsFolder}`);
      if (end === undefined) throw new Error(`the recording of ${name} has no <!-- end -->`);
      return [`<!-- recording: ${name} -->`, fenced(diagramOf(recorded.apache)), end].join('\n');
    },
  );
}

/** Returns the section of a scenario, with its diagram on Apache Kafka and its differences. */
function section(name: string, recorded: Recorded, { subject, heading }: Mode): string {
  const rows = differencesOf(recorded).map((difference) => {
    const { step, only, from, to, what } = difference;
    return `| ${step} | ${only} | ${from} → ${to}: ${what} | ${reasonFor(difference)?.why ?? ''} |`;
  });
  const table = ['| step | only | event | reason |', '|---|---|---|---|', ...rows].join('\n');
  return `${heading} ${recorded.title}
\`ktck record ${subject} ${name} --diagram\`, measured at commit ${recorded.commit}.

${fenced(diagramOf(recorded.apache))}

${rows.length === 0 ? 'The reference has the same events.' : table}
`;
}

interface Mode {
  readonly subject: string;
  readonly heading: string;
}

const kraft: Mode = { subject: 'apache-kafka@4.3.1', heading: '##' };
const zk: Mode = { subject: "'apache-kafka@3.9.2?mode=zk'", heading: '###' };

const zkIntroduction = `## ZooKeeper mode
Three brokers of Apache Kafka 3.9.2 and ZooKeeper. At the start of each scenario broker 3 is the controller. Reads and failed changes
of znodes are omitted. More scenarios can be recorded; \`ktck record --help\` lists them.`;

/** Returns the page with all recordings. */
export function recordingsPage(
  recordings: ReadonlyMap<string, Recorded>,
  inZkMode: ReadonlyMap<string, Recorded>,
): string {
  const sections = [...recordings].map(([name, recorded]) => section(name, recorded, kraft));
  const zkSections = [...inZkMode].map(([name, recorded]) => section(name, recorded, zk));
  return `# Requests between nodes

Each diagram shows the requests between three brokers of Apache Kafka 4.3.1 and their controller, in the order of their responses.
A request to the KRaft controller stands above the changes that it causes, except in the older recordings last-replica and unclean-election. Arrows
start at the sender; records of the metadata log go from the controller to all brokers. Requests that return nothing new are omitted,
and so are Fetch errors that a follower retries.

The reference runs the same scenarios. The tables list where its events, or their order on a link, differ. \`npm run recordings -- --write\`
records all scenarios again, with \`--mode zk\` those of ZooKeeper mode.

${sections.join('\n')}${zkSections.length === 0 ? '' : `\n${zkIntroduction}\n\n${zkSections.join('\n')}`}`;
}
