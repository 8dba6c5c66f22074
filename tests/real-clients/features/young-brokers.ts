/** The unfinished brokers on which reports are compared with real clients. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { claimsOf } from '../../../cli/run/run-subject.ts';
import type { Subject } from '../../../conformance/driver/subject/subject.ts';
import { type ExternalSubject, externalSubjects } from '../../../tools/products/external-subjects.ts';

const names = ['tansu', 'kfake', 'krafka-fake', 'librdkafka-mock', 'librdkafka-mock-2.16'];

/** Those whose name contains the word. */
export const youngBrokers = (word = ''): ExternalSubject[] =>
  externalSubjects(join(import.meta.dirname, '../../..')).filter(
    ({ name }) => names.includes(name) && name.includes(word),
  );

export async function withSubject<Result>(
  { connect }: Pick<ExternalSubject, 'connect'>,
  use: (subject: Subject) => Promise<Result>,
): Promise<Result> {
  const { address, adapter } = await connect();
  const workDirectory = mkdtempSync(join(tmpdir(), 'ktck-'));
  const { release } = claimsOf({ address });
  const options = {
    seed: 1,
    release,
    allowRemote: [],
    timeoutScale: 1,
    workDirectory,
    progress: () => undefined,
  };
  const subject = await adapter.open(address, options);
  try {
    return await use(subject);
  } finally {
    await subject.stop();
    rmSync(workDirectory, { recursive: true, force: true });
  }
}
