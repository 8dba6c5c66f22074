/**
 * Most situations need a cluster of three. A subject with one broker is restarted twice instead. It gets the
 * same kinds of partitions (`state-table.ts`), and the same checks (`question-table.ts`) before and after
 * each restart.
 */

import type { Fallback } from '../case.ts';
import { untestable } from '../driver/endings.ts';
import { flushesOnRequest } from '../testkit/records/flushing.ts';
import { auditLogs } from './questions/ask.ts';
import type { SituationDefinition } from './situation.ts';
import { brokerChecks, runOnNewTopics, situationFacts } from './situation-cases.ts';
import { situations } from './situation-table.ts';
import { onOneBroker, states } from './state-table.ts';
import { advance, openTransactions, writeLargeBatches } from './workload/client-work.ts';
import { afterRestart, idsOf } from './workload/rules.ts';
import { isDurable } from './workload/state.ts';

/**
 * Wraps a situation so that all partitions are read back and get further writes before it. That finds a
 * broker which keeps only what it has written before its first restart.
 */
const afterMoreWrites = ({ needs, inject }: SituationDefinition): SituationDefinition => ({
  needs,
  async inject(situation) {
    const { workload } = situation;
    const busy = workload.intact.filter(({ state }) => !state.isIdle);
    await auditLogs(situation, workload.intact);
    await advance(workload, busy, true);
    await writeLargeBatches(workload, busy);
    await openTransactions(workload);
    await inject(situation);
  },
});

/** Builds the fallback of a case for one broker, which asks the questions around two restarts. */
export function onSingleNode(name: 'restarted' | 'restarted-cleanly'): Fallback {
  const isKill = name === 'restarted';
  const offered = states
    .filter((state) => isDurable(state) || state.replicas === 1)
    .map((state) => (isKill ? onOneBroker(state) : onOneBroker(state, {})));

  return {
    ...situationFacts,
    nodes: 1,
    needs: [isKill ? 'kill' : 'restart'],
    checks: [...new Set([...brokerChecks, ...idsOf(afterRestart(isKill ? 'RCV-001' : 'LOG-012'))])],
    axes: { situation: [name] },
    async run(context) {
      if (isKill && !(await flushesOnRequest(context)))
        untestable(
          'setting',
          'the questions after a kill of the only replica need flush.messages, which the subject does not apply',
        );
      await runOnNewTopics(context, [situations[name], afterMoreWrites(situations[name])], offered);
    },
  };
}
