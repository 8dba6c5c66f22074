/**
 * Fits the faults of a plan to those that a subject offers.
 *
 * Shape   pure function. A fault that the subject lacks becomes the nearest one that it has, or is left out.
 */
import type { Capability } from '../../driver/operations.ts';
import type { Fault } from './fault-plan.ts';

export interface Offer {
  readonly capabilities: ReadonlySet<Capability>;
  /** The nodes have the files of Apache Kafka, and the runner can change them. */
  readonly hasKafkaFiles: boolean;
  /** Another node can take over from a lost one. */
  readonly canFailOver: boolean;
}

/** Long enough for some failovers, and for a user's own faults on a running cluster. */
const insteadOfKillMs = 6_000;

export function offeredFaults(plan: readonly Fault[], offer: Offer): Fault[] {
  let killedLeaders = 0;
  return plan.flatMap((fault): Fault[] => {
    if (fault.kind !== 'kill') return otherFault(fault, offer);
    const isAlone = fault.victim === 'leader' && killedLeaders++ % 2 === 0;
    return [killOrNearest(fault, isAlone, offer)];
  });
}

function killOrNearest(kill: Extract<Fault, { kind: 'kill' }>, isAlone: boolean, offer: Offer): Fault {
  const { capabilities, hasKafkaFiles, canFailOver } = offer;
  const { victim, losesTail } = kill;
  if (capabilities.has('crash')) {
    const pausesOthers = isAlone && canFailOver && capabilities.has('pause');
    // A node may lose data only while the others are in sync.
    const losesData = losesTail && canFailOver && !pausesOthers;
    return {
      ...kill,
      losesTail: losesData && hasKafkaFiles,
      losesDisk: losesData && !hasKafkaFiles && capabilities.has('wipe'),
      isAlone: pausesOthers,
    };
  }
  if (capabilities.has('pause')) return { kind: 'pause', victim, forMs: insteadOfKillMs };
  if (capabilities.has('lifecycle')) return { kind: 'restart', victim, orRestMs: insteadOfKillMs };
  return { kind: 'rest', forMs: insteadOfKillMs };
}

function otherFault(fault: Fault, { capabilities, canFailOver }: Offer): Fault[] {
  if (fault.kind === 'pause') return capabilities.has('pause') ? [fault] : [];
  if (fault.kind !== 'cut' && fault.kind !== 'slow') return [fault];
  const { forMs } = fault;
  if (canFailOver && capabilities.has('isolate')) return [{ kind: 'isolate', victim: 'leader', forMs }];
  if (canFailOver && capabilities.has('links')) return [fault];
  return capabilities.has('pause') ? [{ kind: 'pause', victim: 'leader', forMs }] : [];
}
