/**
 * A correct broker may exit when ktck damages its files, gives it other settings, or takes a service away.
 * This file filters such exits out of those that the adapter reports, and keeps them for the report.
 * node-exits.ts takes every other exit for a crash.
 *
 * A cause must come before the exit, and must reach the node that has ended. Times are those of
 * `performance.now()`.
 */
import type { CaseDefinition } from '../../../case.ts';
import { withoutSecrets } from '../../../driver/security/secrets.ts';
import { grantedMsOf } from '../../../driver/stall-rule.ts';
import { boundaryFaults } from '../../../driver/subject/boundary-faults.ts';
import type { Capability } from '../../../driver/subject/capabilities.ts';
import type { OperationName } from '../../../driver/subject/operations.ts';
import type { NodeExit, Subject } from '../../../driver/subject/subject.ts';
import type { ControlCall } from '../../../judging/acknowledged/state/cluster-watch.ts';
import type { Journal } from '../../../judging/acknowledged/state/journal.ts';
import type { ExcusedEvent } from '../../../judging/result.ts';

const diskDamages: readonly OperationName[] = ['disk.write', 'disk.truncate', 'disk.remove', 'disk.fail'];
const remoteDamages: readonly OperationName[] = ['remote.write', 'remote.remove'];

/** With these capabilities a case can act as a node, or change the metadata behind the nodes' backs. */
const capabilitiesToActAsNode: readonly Capability[] = ['listen', 'zookeeper', 'migration'];

/** Whether the case may end a correct node by its requests. */
export const mayEndNode = ({ mayCrash, destructive, isOpenEnded, needs = [] }: CaseDefinition): boolean =>
  Boolean(
    mayCrash || (destructive && !isOpenEnded && needs.some((need) => capabilitiesToActAsNode.includes(need))),
  );

/** Whether the operation damages files, changes the settings of a node or takes a service away. */
export const mayCauseExit = ({ operation, args }: Pick<ControlCall, 'operation' | 'args'>): boolean =>
  [...diskDamages, ...remoteDamages].includes(operation) ||
  args.config !== undefined ||
  args.service !== undefined;

/** A test that has begun on the cluster. */
interface Begun {
  readonly definition: CaseDefinition;
  readonly journal: Journal;
}

export class ExitCauses {
  /** The subject, which reports only the exits without a known cause. */
  readonly subject: Subject;
  readonly #callsOf: () => readonly ControlCall[];
  /** How long after the return of a service a node may still exit. */
  readonly #recoveryMs: number;
  #tests: Begun[] = [];
  readonly #excused: ExcusedEvent[] = [];

  /** `callsOf` returns the faults and repairs on the current cluster. */
  constructor(subject: Subject, callsOf: () => readonly ControlCall[], timeoutScale: number) {
    const { exits } = subject;
    const take = (): NodeExit[] => exits!.take().filter((exit) => !this.#excuses(exit));
    this.subject = exits ? { ...subject, exits: { settle: () => exits.settle(), take } } : subject;
    this.#callsOf = callsOf;
    this.#recoveryMs = grantedMsOf(subject.waits) * Math.max(1, timeoutScale);
  }

  /** Notes a test, if it can end a node by its requests. */
  noteBegun(definition: CaseDefinition, journal: Journal): void {
    if (this.subject.exits && mayEndNode(definition)) this.#tests.push({ definition, journal });
  }

  /** Returns the exits that were excused since the last call. */
  takeExcused(): ExcusedEvent[] {
    return this.#excused.splice(0);
  }

  /** Forgets the tests of a cluster that has ended. */
  endCluster(): void {
    this.#tests = [];
  }

  /** Looks for the cause of an exit, and keeps the exit if it finds one. */
  #excuses(exit: NodeExit): boolean {
    const { node, how, isAtStart, atMs = performance.now() } = exit;
    const calls = this.#callsOf().filter((call) => call.atMs <= atMs);
    const cause =
      exit.cause ??
      calls.map((call) => damageOrSetting(call, node)).findLast(Boolean) ??
      lostService(calls, node, atMs - this.#recoveryMs) ??
      this.#tests.map(causeInTest).findLast(Boolean);
    if (cause === undefined) return false;

    this.#excused.push({
      event: withoutSecrets(`node ${node}${isAtStart ? ' at its start' : ''} ${how}`),
      cause,
    });
    return true;
  }
}

/** Describes the call if it has damaged data that this node uses, or has given it other settings. */
function damageOrSetting({ operation, args }: ControlCall, node: number): string | undefined {
  if (remoteDamages.includes(operation)) return 'ktck had damaged an object of the remote tier';

  // The other nodes replicate the metadata log.
  const reachesNode = args.node === node || args.path?.includes('__cluster_metadata');
  if (diskDamages.includes(operation) && reachesNode)
    return `ktck had damaged ${args.path ?? 'a log directory'} of node ${args.node}`;

  const settings = Object.keys(args.node === node ? (args.config ?? {}) : {});
  return settings.length > 0 ? `ktck had started it with other settings: ${settings.join(', ')}` : undefined;
}

/** Describes a fault that has taken a service away from this node, and has not ended before `sinceMs`. */
function lostService(calls: readonly ControlCall[], node: number, sinceMs: number): string | undefined {
  const reachesNode = ({ args }: ControlCall): boolean =>
    args.service !== undefined && (args.node === node || boundaryFaults[args.kind!].boundary === 'service');
  const lastCalls = new Map(
    calls.filter(reachesNode).map((call) => [`${call.args.kind} ${call.args.service}`, call]),
  );

  const fault = [...lastCalls.values()].findLast(({ operation, error, doneMs = Infinity }) =>
    operation === 'fault.begin' ? error === undefined : doneMs >= sinceMs,
  );
  return (
    fault && `ktck had disturbed the service ${fault.args.service}: ${boundaryFaults[fault.args.kind!].name}`
  );
}

/** Says what the test has done that may end a correct node, if anything. */
function causeInTest({ definition: { id, mayCrash, needs }, journal }: Begun): string | undefined {
  if (mayCrash) return `${id} sends requests that may end a broker, and judges that itself`;
  if (journal.hasChangedZooKeeper) return `${id} had changed znodes`;
  if (journal.scopes().hasFakeNode) return `${id} had sent requests as a node of the cluster`;
  const hasChangedMode = needs?.includes('migration') && journal.calls.some(({ args }) => args.config);
  return hasChangedMode ? `${id} had started nodes with the settings of a migration` : undefined;
}
