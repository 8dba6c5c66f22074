/** `ktck fuzz <subject>`: runs the cases with random steps again and again, each run with a new seed. */

import { Command } from 'commander';
import { commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import { standardScreen } from '../../conformance/reports/terminal.ts';
import type { Shard } from '../../conformance/runner/scheduling/shards.ts';
import { duration } from '../duration.ts';
import { readBaseline } from '../io/baseline-file.ts';
import { addDebugFlags, type DebugFlags } from '../run/debug-flags.ts';
import { fuzzRuns } from '../run/fuzz-runs.ts';
import { refuseUnused } from '../run/run-flags.ts';
import type { RunRequest } from '../run/run-request.ts';
import { addSelection, type SelectionFlags, selectionOf } from '../run/selection-flags.ts';
import { whileInterruptible } from '../run/stop-signal.ts';
import { addBrokerFlags, type BrokerFlags } from '../subjects/broker-facts.ts';
import { chosenAdapter } from '../subjects/chosen-adapter.ts';
import { isClientAddress } from '../subjects/client-address.ts';
import { addSubject, choiceOf, type SubjectFlags } from '../subjects/subject-flags.ts';
import {
  addClaims,
  type ClaimFlags,
  claimsIn,
  clusterHelp,
  positiveInteger,
  positiveNumber,
  shard,
} from './run.ts';

interface FuzzFlags extends BrokerFlags, SubjectFlags, DebugFlags, SelectionFlags, ClaimFlags {
  readonly budget?: number;
  readonly jobs?: number;
  readonly seed?: number;
  readonly shard?: Shard;
  readonly baseline?: string;
  readonly timeoutScale?: number;
  readonly cluster?: string;
  readonly out: string;
}

const examples = `
Each run is \`ktck run --select 'properties/*'\` with one seed: random requests, whose responses are compared with a model. If ktck has started
the subject, brokers are also killed and paused while requests are in flight. The first run always completes. Each test runs to its end,
except that after --budget the cases properties/fault-rounds* take no longer than usual. The first case that fails ends the command,
unless --baseline lists its failures. The steps of each failure are shrunk, and saved in the folder scenarios of the report for
\`ktck run --cases FILE\`.

On a library the steps are its operations: sequences on a log, or the decisions of a small cluster whose messages are delayed, repeated and dropped.

On client:COMMAND a run is the case clients/mixed-faults: producers and a group under a mix of leader changes, errors and lost connections.

Examples:
  ktck fuzz --subject ktck.subject.yaml --budget 10m
  ktck fuzz tcp:127.0.0.1:9092 --select 'properties/transactions'
  ktck fuzz tcp:127.0.0.1:9092 --seed "$BUILD_NUMBER"000 --shard 2/4
  ktck fuzz 'stdio:python3 adapter.py' --budget 5m
  ktck fuzz 'client:python3 client_adapter.py' --budget 10m

Exit codes are those of \`ktck run\`; 2 also if no selected case can run.`;

export const fuzzCommand = (): Command =>
  addDebugFlags(addClaims(addSelection(addBrokerFlags(addSubject(new Command('fuzz'))))))
    .description('send random requests, with new seeds until the time is up, and check the responses')
    .option('--time, --budget <time>', 'how long to run (default: 1m)', duration)
    .option('--seed <n>', 'seed of the first run (default: a new one)', positiveInteger)
    .option('--shard <i/n>', 'only every nth seed, so that n jobs with the same --seed do not overlap', shard)
    .option('--baseline <file>', 'list of known failures, which do not count (see `ktck baseline`)')
    .option('--jobs <n>', 'number of cases that run at the same time', positiveInteger)
    .option('--timeout-scale <x>', 'multiplier for all timeouts', positiveNumber)
    .option('--cluster <address>', clusterHelp)
    .option('--out <dir>', 'folder for the report of the last run', '.ktck/fuzz')
    .addHelpText('after', commandsAsTyped(examples))
    .action(fuzzAction);

type Fuzzed = Pick<RunRequest, 'address' | 'adapter' | 'profiles' | 'release' | 'cluster' | 'shrinks'>;

/** Describes a client as the subject of `ktck fuzz`. */
const clientToFuzz = (address: string, { cluster }: FuzzFlags): Fuzzed => ({
  address,
  shrinks: true,
  ...(cluster === undefined ? {} : { cluster }),
});

/** Describes a broker or library as the subject of `ktck fuzz`, with the claims of its subject file. */
async function subjectToFuzz(named: string | undefined, flags: FuzzFlags): Promise<Fuzzed> {
  const choice = choiceOf(named, flags);
  const { address, adapter } = await chosenAdapter(choice);
  return { ...choice.described?.file.claims, address, adapter };
}

async function fuzzAction(named: string | undefined, flags: FuzzFlags): Promise<void> {
  const { budget = 60_000, seed = 1 + (Date.now() % 1_000_000_000), out, allowRemote, baseline } = flags;
  const isClient = isClientAddress(named);
  refuseUnused(flags, isClient);
  const select =
    flags.select.length > 0 ? flags.select : [isClient ? 'clients/mixed-faults' : 'properties/*'];
  const request = {
    ...(isClient ? clientToFuzz(named!, flags) : await subjectToFuzz(named, flags)),
    ...claimsIn(flags),
    ...(flags.jobs === undefined ? {} : { jobs: flags.jobs }),
    ...(baseline === undefined ? {} : { known: { path: baseline, baseline: readBaseline(baseline) } }),
    selection: selectionOf({ ...flags, select }),
    timeoutScale: flags.timeoutScale ?? 1,
    hasWholeForms: true,
    // A known failure must not end the run.
    failFast: baseline === undefined,
    keepData: flags.keepData,
    hold: flags.hold,
    derivedFrom: flags.derivedFrom,
    maxWait: flags.maxWait,
    allowRemote,
    out,
    argv: process.argv.slice(2),
  };
  const { exitCode, wasCutOff } = await whileInterruptible(
    async (signal) =>
      await fuzzRuns({
        request: { ...request, signal },
        firstSeed: seed,
        shard: flags.shard ?? { index: 1, count: 1 },
        timeMs: budget,
        screen: standardScreen('stdout'),
      }),
  );
  process.exitCode = exitCode;
  if (wasCutOff) process.exit();
}
