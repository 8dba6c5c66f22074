/**
 * The reference and Apache Kafka 4.3.1 open each other's data directory and remote directory. The reader must
 * answer as the writer did, then appends and copies further segments and is killed, and the writer reads the
 * result. `ktck check` must find each pair of directories sound.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Partner, Stop } from '../../cli/exchange/partner.ts';
import { exitCodes, exitWhenInterrupted } from '../../cli/exit.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { inspectDirectory } from '../../conformance/inspect/check-directory.ts';
import { memoryTree } from '../../conformance/inspect/source.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { type Files, filesOf, openTiered, startOn, viewsOf } from '../stored-data/tiered-directories.ts';
import { appendTiered, writeTiered } from '../stored-data/tiered-workload.ts';

interface Left {
  readonly writer: string;
  readonly files: Files;
  readonly views: Readonly<Record<string, object>>;
}

const progress = (line: string): void => void process.stderr.write(`${line}\n`);
const findings: string[] = [];
let compared = 0;

function report(finding: string): void {
  findings.push(finding);
  progress(finding);
}

async function leave(broker: Partner, stop: Stop): Promise<Left> {
  const views = await viewsOf(broker.client);
  await broker.down(stop);
  const files = await filesOf(broker);
  const inspection = inspectDirectory(memoryTree(files));
  progress(`${broker.name} leaves ${inspection.remote?.segments} remote segments (${stop})`);
  for (const { severity, file, message } of inspection.findings)
    if (severity !== 'note') report(`${broker.name} leaves ${file}: ${message}`);
  return { writer: broker.name, files, views };
}

async function takeOver(broker: Partner, { writer, files, views }: Left): Promise<void> {
  progress(`${broker.name} opens the directories of ${writer}`);
  await startOn(broker, files);
  for (const [name, view] of Object.entries(await viewsOf(broker.client))) {
    const before = new Map(Object.entries(views[name]!));
    for (const [field, value] of Object.entries(view)) {
      compared += 1;
      if (isDeepStrictEqual(value, before.get(field))) continue;
      const [was, is] = [before.get(field), value].map((each) => JSON.stringify(each).slice(0, 200));
      report(`${field} of ${name} is ${was} on ${writer}, and ${is} on ${broker.name}`);
    }
  }
}

async function exchange(reference: Partner, kafka: Partner): Promise<void> {
  const written = new Map<Partner, Left>();
  for (const writer of [reference, kafka]) {
    await writeTiered(writer);
    written.set(writer, await leave(writer, 'clean'));
  }
  for (const [writer, left] of written) {
    const reader = writer === reference ? kafka : reference;
    await takeOver(reader, left);
    await appendTiered(reader);
    await takeOver(writer, await leave(reader, 'kill'));
    await leave(writer, 'clean');
  }
}

exitWhenInterrupted();
const home = mkdtempSync(join(tmpdir(), 'ktck-exchange-'));
const brokers: Partner[] = [];
try {
  for (const address of ['reference-process', `apache-kafka@${newestRelease}`])
    brokers.push(await openTiered(address, { workDirectory: join(home, address), progress }));
  await exchange(brokers[0]!, brokers[1]!);
  progress(`2 directions, ${compared} things compared, ${findings.length} differ`);
  process.exitCode = findings.length === 0 ? 0 : 1;
} catch (error) {
  progress(error instanceof Error ? error.message : String(error));
  process.exitCode = error instanceof SubjectUnavailable ? exitCodes.unavailable : 1;
} finally {
  for (const broker of brokers) await broker.close();
  rmSync(home, { recursive: true, force: true });
}
