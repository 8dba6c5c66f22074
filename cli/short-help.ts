/**
 * The help that a new user sees first, of `ktck` and of `ktck run`. With `--all` commander shows every
 * command and flag instead.
 */
import type { Command } from 'commander';
import { asTyped, commandsAsTyped } from '../conformance/driver/as-typed.ts';
import { guidesFolder, tutorialFile } from './tool.ts';

const mainHelp = (): string => `Usage: ${asTyped('ktck <command> [options]')}

Test a Kafka broker, proxy, client or library against the specification.

  init      create a subject file or an adapter
  doctor    check that ktck can start and reach your implementation
  run       run the cases and write a report
  verify    rerun a failure after a fix
  explain   show a requirement, case, API or term
  list      list cases, requirements, features or mutants

Try:
  ktck run builtin:reference --select compaction
  ktck run tcp:127.0.0.1:9092
  ktck explain "epoch fencing"

Begin with ${tutorialFile()}
The guides are in ${guidesFolder()}
Fuzzing, CI and file tools: ${asTyped('ktck --help --all')}
`;

const runHelp = (): string => `Usage: ${asTyped('ktck run [options] [subject]')}

Test a broker, proxy, client or library against the specification, and write a report.

Subjects:
  (none)                 the broker or cluster that ktck.subject.yaml starts; init writes that file
  tcp:<host>:<port>      a running broker
  exec:<command>         a broker that ktck starts, stops and kills
  client:<command>       a client library, through its adapter
  builtin:reference      the reference broker, in a simulator

Options:
  --quick                run a fixed set of tests with every kind of fault, in a few minutes
  --select <pattern>     run only the cases of this feature, or those that match, such as 'isr/*'
  --skip <pattern>       skip the cases that match
  --budget <time>        end within this time, such as 10m, and leave out the remaining tests
  --adapter <file>       test through your JavaScript or TypeScript adapter
  --baseline <file>      do not count the known failures in this file
  --format <name=file>   also write the results in another format, such as junit=ktck.xml
  --out <dir>            folder for the report (default: .ktck/<subject>)
  --seed <n>             random seed
  --verbose              print each test when it ends, and all failures in detail

Examples:
  ktck run --quick
  ktck run tcp:127.0.0.1:9092 --select idempotence
  ktck run 'exec:./my-broker --listen $KTCK_LISTEN --data $KTCK_DATA_DIR'
  ktck run --adapter ./adapter.ts

The exit code is 1 if a MUST is violated, and 2 if the run is undecided.
All subjects, options and exit codes: ${asTyped('ktck run --help --all')}
`;

export function shortenHelp(root: Command): void {
  replaceHelp(root, mainHelp);
  for (const command of root.commands) if (command.name() === 'run') replaceHelp(command, runHelp);
}

function replaceHelp(command: Command, text: () => string): void {
  command.helpInformation = () => commandsAsTyped(text());
  // Commander prints the text of `addHelpText` on this event.
  (command as unknown as NodeJS.EventEmitter).removeAllListeners('afterHelp');
}
