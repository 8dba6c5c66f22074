/**
 * `ktck sim --replay FILE --over tcp`: shows whether a failure in the simulator also occurs with real sockets
 * and files. It injects the faults of a saved simulation into reference brokers that run as processes.
 *
 * Shape   the faults come at the same times, and the clients are those of `ktck soak`. The messages take
 *         other ways than in the simulation, so that a violation may need several attempts.
 */

import type { CaseDefinition } from '../../conformance/case.ts';
import type { Cluster } from '../../conformance/driver/subject/cluster.ts';
import { loadConfig, underLoad } from '../../conformance/soak/load.ts';
import { loadFacts } from '../../conformance/soak/soak-cases.ts';
import type { PlannedFault } from '../../reference/simulation/planned-fault.ts';
import type { RunPlan } from '../../reference/simulation/run-plan.ts';
import type { SubjectRun } from '../run/run-report.ts';
import { runOnly } from '../run/soak-passes.ts';
import { whileInterruptible } from '../run/stop-signal.ts';
import { performScript, type ScriptedFault } from './scripted-faults.ts';

const RECORDS = 5_000;

/** Repeats the faults of a simulation under load on processes of the reference, and writes a report. */
export async function replayOverTcp(
  plan: RunPlan,
  faults: readonly PlannedFault[],
  progress: (line: string) => void,
): Promise<SubjectRun> {
  const { mode, controllers = 1, brokers, seed, config } = plan;
  const query = mode === 'zk' ? '?mode=zk' : controllers > 1 ? `?controllers=${controllers}` : '';
  const replay: CaseDefinition = {
    ...loadFacts,
    id: 'soak/simulated-faults',
    nodes: brokers,
    destructive: true,
    config: { ...loadConfig, ...config },
    async run(context) {
      const { cluster } = context;
      const script = faults.flatMap((fault) => scripted(fault, nodesOf(cluster)));
      await underLoad(context, { name: 'load', hasOnlyRecords: true }, async (load) => {
        await load.untilWritten(RECORDS);
        await performScript(cluster, script, (ms) => load.rest(ms), progress);
        await load.recover();
      });
    },
  };
  const request = { address: `reference-process${query}`, seed, out: '.ktck/sim/over-tcp' };
  return await whileInterruptible((signal) => runOnly({ ...request, signal }, [replay]));
}

/** Lists the ids of a cluster's nodes in the order of the simulation, whose nodes are numbered from 1. */
const nodesOf = ({ nodes, controllers, zookeeper }: Cluster): readonly number[] =>
  [...nodes, ...controllers, zookeeper].filter((node) => node !== undefined);

/**
 * Converts a fault of a simulation into faults of processes; none for one that only a simulation can have.
 */
function scripted(fault: PlannedFault, nodes: readonly number[]): ScriptedFault[] {
  const { fromMs, untilMs } = fault;
  if (fault.kind === 'cut' || fault.kind === 'slow')
    return fault.links.flatMap((link) => {
      const [from, to] = link.split('→').map((id) => nodes[Number(id) - 1]);
      if (from === undefined || to === undefined) return [];
      const span = { fromMs, untilMs, from, to };
      return fault.kind === 'cut'
        ? { ...span, kind: fault.kind }
        : { ...span, kind: fault.kind, delayMs: fault.delayMs };
    });
  if (fault.kind !== 'pause' && fault.kind !== 'crash') return [];
  const node = nodes[fault.node - 1];
  if (node === undefined) return [];
  const how = fault.kind === 'crash' && fault.how === 'clean' ? 'clean' : 'kill';
  return fault.kind === 'pause'
    ? [{ kind: 'pause', node, fromMs, untilMs }]
    : [{ kind: 'stop', how, node, fromMs, untilMs }];
}

/** Lists the kinds of faults of the plan that cannot be injected into processes, each with its number. */
export function notOverTcp({ brokers, controllers = 1 }: RunPlan, faults: readonly PlannedFault[]): string[] {
  // In the simulation all clients share one node, whose number follows those of the cluster.
  const clients = brokers + controllers + 1;
  const isAtClients = (link: string): boolean => link.split('→').includes(String(clients));
  const whys: [string, (fault: PlannedFault) => boolean][] = [
    ['disk errors', ({ kind }) => kind === 'disk' || kind === 'directory'],
    ['late messages of one API', ({ kind }) => kind === 'late'],
    ['held connections', ({ kind }) => kind === 'hold'],
    [
      'loss of unflushed bytes: they survive a kill of the process',
      (fault) => fault.kind === 'crash' && fault.how === 'crash',
    ],
    [
      'faults on client links',
      (fault) => (fault.kind === 'cut' || fault.kind === 'slow') && fault.links.some(isAtClients),
    ],
  ];
  return whys.flatMap(([why, isMet]) => {
    const count = faults.filter(isMet).length;
    return count === 0 ? [] : `${why} (${count})`;
  });
}
