/** The runner on Apache Kafka with TLS, SASL, ACLs and the restrictions of hosted services. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { exitCodes, exitWhenInterrupted } from '../../cli/exit.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { flagsOf, refuse } from '../../tools/flags.ts';
import { say } from '../support/external-session.ts';
import { withApache } from './secured-cluster/apache.ts';
import { tryFormats } from './secured-cluster/formats.ts';
import { runAsAdministrator, runAsTenant } from './secured-cluster/runs.ts';

const parts = ['formats', 'administrator', 'tenant'];
const help = `Tests the runner on Apache Kafka behind SASL_SSL, with the first value of each parameter. Needs JDK 17, Maven and OpenSSL.

  node tests/external/secured-cluster.external.ts
  node tests/external/secured-cluster.external.ts --part tenant --select 'produce/*'

  --part <name>         one part (repeatable):
                          formats         logs in with each kind of client configuration
                          administrator   runs the cases as a super user, also those about security
                          tenant          runs them on three brokers with a prefix, a topic policy and quotas
  --select <pattern>    some cases (repeatable)
  --timeout-scale <x>   factor for all timeouts (default: 3)
`;

const { values: asked } = flagsOf(help, {
  options: {
    part: { type: 'string', multiple: true, default: parts },
    select: { type: 'string', multiple: true, default: [] },
    'timeout-scale': { type: 'string', default: '3' },
  },
});
for (const part of asked.part)
  if (!parts.includes(part)) refuse(help, `There is no part '${part}': use ${parts.join(', ')}.`);
const choice = { release: newestRelease, select: asked.select, timeoutScale: Number(asked['timeout-scale']) };
if (!(choice.timeoutScale > 0)) refuse(help, '--timeout-scale must be a number above 0.');

exitWhenInterrupted();
const folder = mkdtempSync(join(tmpdir(), 'ktck-secured-'));
const has = (part: string): boolean => asked.part.includes(part);
const { release } = choice;
const problems: string[] = [];
try {
  if (has('formats') || has('administrator'))
    await withApache({ release, kind: 'open', home: join(folder, 'open') }, async (secured) => {
      if (has('formats')) problems.push(...(await tryFormats(secured, say)));
      if (has('administrator')) problems.push(...(await runAsAdministrator(secured, choice)));
    });
  if (has('tenant'))
    await withApache({ release, kind: 'hosted', home: join(folder, 'hosted') }, async (secured) => {
      problems.push(...(await runAsTenant(secured, choice)));
    });
  for (const problem of problems) say(problem);
  say(`${asked.part.join(', ')} on Apache Kafka ${release}: ${problems.length} problems`);
  process.exitCode = problems.length === 0 ? 0 : 1;
} catch (error) {
  say((error as Error).message);
  const lacksTool = error instanceof SubjectUnavailable || (error as NodeJS.ErrnoException).code === 'ENOENT';
  process.exitCode = lacksTool ? exitCodes.unavailable : 1;
} finally {
  rmSync(folder, { recursive: true, force: true });
}
