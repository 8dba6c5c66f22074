/**
 * `kafka-metadata-quorum` and `kafka-features` of Apache Kafka 4.3.1: an administrator makes the voters of a
 * quorum changeable, removes one and adds it again.
 *
 * Shape   the commands run one after the other; each result is the text that the tool printed, with names in
 *         place of ids, directories and ports. Of a failure it has the kind of the error.
 */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { javaTools } from '../../group-clients/clients.ts';

interface Voter {
  readonly id: number;
  readonly directoryId: string;
  readonly endpoints: readonly string[];
}

const QUORUM = 'org.apache.kafka.tools.MetadataQuorumCommand';
const FEATURES = 'org.apache.kafka.tools.FeatureCommand';
const UPGRADE = ['upgrade', '--feature', 'kraft.version=1'];

/** The text of each command, by what it is for. */
export async function voterToolsOn(server: string): Promise<ReadonlyMap<string, string>> {
  const results = new Map<string, string>();
  const run = async (tool: string, ...args: readonly string[]): Promise<string> =>
    await runTool(tool, ['--bootstrap-server', server, ...args]);
  const status = async (): Promise<string> => await run(QUORUM, 'describe', '--status');
  const note = (what: string, printed: string): void => void results.set(what, printed);

  const before = await status();
  const leaderId = Number(/^LeaderId:\s+(\d+)/m.exec(before)?.[1]);
  const voters = votersIn(before);
  const voter = voters.find(({ id }) => id !== leaderId)!;
  const named = (text: string): string => withNames(text, voter);
  const removal = ['--controller-id', String(voter.id), '--controller-directory-id'];
  note('the voters at first', String(voters.length));
  note('remove a static voter', named(await run(QUORUM, 'remove-controller', ...removal, anyId)));
  note('make voters changeable', await run(FEATURES, ...UPGRADE));
  note('make them changeable again', await run(FEATURES, ...UPGRADE));
  note('the feature', lineOf(await run(FEATURES, 'describe'), 'kraft.version'));

  const { directoryId } = votersIn(await status()).find(({ id }) => id === voter.id)!;
  note('remove another directory', named(await run(QUORUM, 'remove-controller', ...removal, anyId)));
  note(
    'remove a voter',
    withNames(await run(QUORUM, 'remove-controller', ...removal, directoryId), { ...voter, directoryId }),
  );
  note('the voters without it', String(votersIn(await status()).length));

  const [endpoint = ''] = voter.endpoints;
  const folder = mkdtempSync(join(tmpdir(), 'ktck-voter-'));
  try {
    const clusterId = /^ClusterId:\s+(\S+)/m.exec(before)?.[1];
    const identity = {
      version: 1,
      'node.id': voter.id,
      'cluster.id': clusterId,
      'directory.id': directoryId,
    };
    writeFileSync(join(folder, 'meta.properties'), linesOf(identity));
    const properties = join(folder, 'controller.properties');
    const place = { 'controller.listener.names': 'CONTROLLER', listeners: endpoint, 'log.dirs': folder };
    writeFileSync(properties, linesOf({ 'process.roles': 'controller', 'node.id': voter.id, ...place }));
    const add = ['--command-config', properties, 'add-controller'];
    note('add it again', withNames(await run(QUORUM, ...add), { ...voter, directoryId }));
    note('add it twice', named(await run(QUORUM, ...add)));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
  const after = await runTool(QUORUM, [
    '--bootstrap-controller',
    addressIn(endpoint),
    'describe',
    '--status',
  ]);
  note('the voters by a controller', String(votersIn(after).length));
  return results;
}

/** No directory has it. */
const anyId = 'AAAAAAAAAAAAAAAAAAAAbQ';
const linesOf = (properties: Readonly<Record<string, unknown>>): string =>
  `${Object.entries(properties)
    .map(([name, value]) => `${name}=${value}`)
    .join('\n')}\n`;
const addressIn = (endpoint: string): string => endpoint.replace(/^.*:\/\//, '');
const lineOf = (text: string, word: string): string =>
  (text.split('\n').find((line) => line.includes(word)) ?? '')
    .replace(/\s*Epoch:.*/, '')
    .replace(/\s+/g, ' ');

function votersIn(status: string): readonly Voter[] {
  const text = /^CurrentVoters:\s+(\[.*\])$/m.exec(status)?.[1];
  if (text === undefined) throw new Error(`kafka-metadata-quorum names no voters: ${status}`);
  return JSON.parse(text) as Voter[];
}

const withNames = (text: string, { id, directoryId, endpoints }: Voter): string =>
  [...endpoints.map((endpoint) => [endpoint, '<endpoint>']), [directoryId, '<directory>']]
    .reduce((named, [value, name]) => (value ? named.replaceAll(value, name!) : named), text)
    .replace(new RegExp(`\\b${id}\\b`, 'g'), '<id>');

/** What the tool prints, or the kind of its failure. */
function runTool(tool: string, args: readonly string[]): Promise<string> {
  const java = process.env.JAVA_HOME ? join(process.env.JAVA_HOME, 'bin/java') : 'java';
  const options = ['-Xmx64m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', javaTools()];
  return new Promise((resolve) => {
    execFile(java, [...options, tool, ...args], (failure, stdout, stderr) => {
      const kind = /errors\.(\w+Exception)/.exec(`${stdout}${stderr}`)?.[1];
      resolve(failure === null ? stdout.trim() : (kind ?? `${stdout}${stderr}`.trim()));
    });
  });
}
