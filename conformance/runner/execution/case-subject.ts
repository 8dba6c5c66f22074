/**
 * Wraps the subject for one case. It notes which nodes the case itself has stopped, so that their silence is
 * not taken for a crash. And after the case has ended every operation throws `CaseEnded`, so that a case that
 * has exceeded its time limit cannot disturb the next one.
 */
import { CaseEnded, type Ending } from '../../driver/endings.ts';
import { type BoundaryFault, boundaryFaults } from '../../driver/subject/boundary-faults.ts';
import type { Answer, OperationName } from '../../driver/subject/operations.ts';
import type { Subject } from '../../driver/subject/subject.ts';
import type { ControlCall } from '../../judging/acknowledged/state/cluster-watch.ts';
import { lastFaultIn } from '../../judging/acknowledged/state/faults.ts';
import { ControllerExits } from './exits/controller-exits.ts';

const disturbances: readonly string[] = [
  'node.stop',
  'node.pause',
  'node.isolate',
  'link.set',
  'disk.fail',
  'remote.set',
  'fault.begin',
];

const waits: readonly OperationName[] = ['wire.receive', 'wire.accept', 'time.advance'];

const alreadyEnded: Ending = {
  kind: 'inconclusive',
  cause: 'dismissed',
  reason: 'the case has already ended',
};

/** The ways in which a case learns that its cluster is lost. */
interface Watching {
  /** The nodes that the case starts itself. */
  readonly notStarted?: readonly number[];
  /** The dedicated controllers that must not end by themselves. */
  readonly controllers?: readonly number[];
  readonly loss?: (() => Ending | undefined) | undefined;
}

/** Returns how long an operation has slept, or has waited before it timed out. */
function waitedMsOf(operation: OperationName, args: object, answer: Answer<OperationName>): number {
  const { ms = 0, timeoutMs = 0 } = args as { readonly ms?: number; readonly timeoutMs?: number };
  if (operation === 'time.advance') return ms;
  return 'ok' in answer && 'timedOut' in answer.ok ? timeoutMs : 0;
}

/** The subject of one case. */
export class CaseSubject {
  readonly subject: Subject;
  /** While it is set, each operation ends the case, so that the cluster stays as it is. */
  isHalted = false;
  /** The kind of the last fault that the case has asked for. */
  lastFault: string | undefined;
  readonly #inner: Subject;
  #isOpen = true;
  /**
   * Nodes that the runner has not started, that it stopped or paused, or is stopping or starting at this
   * moment.
   */
  readonly #down: Set<number>;
  #restartMs = 0;
  #hasDisturbed = false;
  #hasCut = false;
  #undoneStop: Ending | undefined;
  readonly #loss: Watching['loss'];
  readonly #controllerExits: ControllerExits;

  /**
   * Wraps the subject. If a node has ended, or another case has found the cluster gone, this case ends at its
   * next sleep, timeout or start of a node. It would otherwise retry until its deadlines, and report what has
   * only followed from the loss.
   */
  constructor(subject: Subject, { notStarted = [], controllers = [], loss }: Watching = {}) {
    this.#down = new Set(notStarted);
    this.#loss = loss;
    this.#controllerExits = new ControllerExits(subject, controllers);
    this.#inner = subject;

    this.subject = {
      name: subject.name,
      version: subject.version,
      address: subject.address,
      capabilities: subject.capabilities,
      clock: subject.clock,
      ...(subject.keepsTopics === undefined ? {} : { keepsTopics: subject.keepsTopics }),
      ...(subject.knownAs && { knownAs: subject.knownAs }),
      ...(subject.stopsAllNodes && { stopsAllNodes: true }),
      ...(subject.waits && { waits: subject.waits }),
      ...(subject.outputs && { outputs: subject.outputs }),
      call: this.#call,
      diagnostics: () => subject.diagnostics(),
      stop: () => subject.stop(),
    };
  }

  /** Rejects the operation if the case has ended, and otherwise passes it on. */
  readonly #call: Subject['call'] = (operation, args) => {
    if (!this.#isOpen) return Promise.reject(new CaseEnded(alreadyEnded));
    if (this.isHalted) return Promise.reject(new CaseEnded({ kind: 'stopped' }));
    if (operation === 'wire.send') return this.#inner.call(operation, args);
    return waits.includes(operation) ? this.#wait(operation, args) : this.#control(operation, args);
  };

  /** Sleeps, or waits for a frame or a connection, and ends the case if its cluster is lost. */
  readonly #wait: Subject['call'] = async (operation, args) => {
    const lost = operation === 'time.advance' ? this.#loss?.() : undefined;
    if (lost) throw new CaseEnded(lost);

    const answer = await this.#inner.call(operation, args);
    const waitedMs = waitedMsOf(operation, args, answer);
    if (waitedMs > 0 && this.#controllerExits.noteWait(waitedMs)) await this.#endAfterLoss();
    return answer;
  };

  /** Performs any other operation, and notes what it does to the nodes. */
  readonly #control: Subject['call'] = async (operation, args) => {
    this.#controllerExits.noteOperation(operation, args);
    if (operation === 'node.start') await this.#endAfterLoss();

    const node = (args as { readonly node?: number }).node;
    const isControl = operation === 'node.stop' || operation === 'node.start';
    if (isControl || operation === 'node.pause') this.#down.add(node!);
    this.#hasDisturbed ||= disturbances.includes(operation);
    this.lastFault = lastFaultIn([{ operation, args } as ControlCall]) ?? this.lastFault;
    this.#hasCut ||= disturbances.includes(operation) && !isControl && operation !== 'node.pause';

    const beganMs = performance.now();
    const answer = await this.#inner.call(operation, args);
    if (isControl) this.#restartMs += performance.now() - beganMs;
    if ('error' in answer && answer.error.code === 'ANSWERS_AGAIN')
      this.#undoneStop = { kind: 'inconclusive', cause: 'not-reached', reason: answer.error.message };
    // Also after a failed start: from now on the subject is to blame if the node is down.
    if (operation === 'node.start' || operation === 'node.resume') this.#down.delete(node!);
    // A fault at the disk freezes or ends the node at a moment of its own.
    const begun = operation === 'fault.begin' && 'ok' in answer ? (args as BoundaryFault) : undefined;
    if (begun && boundaryFaults[begun.kind].boundary === 'disk') this.#down.add(begun.node);

    if (operation === 'node.start' && 'error' in answer) {
      this.#controllerExits.noteFailedStart(node!);
      await this.#endAfterLoss();
    }
    return answer;
  };

  /** Ends the case if a node has ended by itself, or if another case has found the cluster gone. */
  async #endAfterLoss(): Promise<void> {
    const ending = this.#loss?.() ?? (await this.#controllerExits.find(this.isStopped));
    if (ending) throw new CaseEnded(ending);
  }

  /** The real time that the case has spent on stopping and starting nodes. */
  get restartMs(): number {
    return this.#restartMs;
  }

  /** Whether the case has at any time stopped, paused or cut off a node, or made its storage fail. */
  get hasDisturbed(): boolean {
    return this.#hasDisturbed;
  }

  /**
   * Whether the runner stopped or paused this node, or is starting it, so that its silence is no failure of
   * the subject.
   */
  readonly isStopped = (node: number): boolean => this.#down.has(node);

  /** Whether the case has at any time caused a fault of the network, a disk or the remote tier. */
  readonly mayBeCutOff = (): boolean => this.#hasCut;

  /** Whether a node is down or paused at this moment because of the runner. */
  hasStoppedNode(): boolean {
    return this.#down.size > 0;
  }

  /**
   * Returns an inconclusive ending if something else has started a node that the case had stopped. On a real
   * clock it first asks the adapter about each stopped node.
   */
  async undoneStop(): Promise<Ending | undefined> {
    if (this.subject.clock === 'real')
      for (const node of this.#down) await this.subject.call('node.alive', { node }).catch(() => undefined);
    return this.#undoneStop;
  }

  /** Makes every later operation throw `CaseEnded`. The subject keeps running. */
  close(): void {
    this.#isOpen = false;
  }
}
