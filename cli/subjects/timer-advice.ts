/**
 * Tells the user of `ktck doctor` how the timers of a cluster affect a run. A fault lasts until they have
 * expired, so long timers make a run slow.
 *
 * Units   milliseconds.
 */
import type { Session } from '../../conformance/driver/subject/session.ts';
import { thresholds } from '../../conformance/driver/thresholds.ts';
import { describedSettings } from '../../conformance/runner/described-waits.ts';

const lagTime = 'replica.lag.time.max.ms';
const sessionTimeout = 'broker.session.timeout.ms';
/** Above this lag time the advice is to shorten it, because a run would spend most of its time waiting. */
const longestQuickMs = 10_000;

/**
 * Asks the first broker for its timers, and returns the sentences about them. There are none for a subject
 * without failovers. `hasIsr` says whether the subject claims the profile `isr`.
 */
export async function timerAdvice(session: Session, hasIsr: boolean): Promise<string[]> {
  const { subject, nodes } = session;
  if (nodes.length < 2 || !subject.capabilities.has('restart')) return [];

  const settings = await describedSettings(session, nodes[0]!.id, [lagTime, sessionTimeout]);
  const [lagMs, sessionMs] = [lagTime, sessionTimeout].map((name) => Number(settings?.[name]) || undefined);
  return [
    ...(hasIsr ? [lagAdvice(lagMs)] : []),
    ...(subject.waits?.failoverMs === undefined ? [failoverAdvice(sessionMs)] : []),
  ];
}

/** Says what the broker has stated about its replica lag time, and what it can do to shorten a run. */
function lagAdvice(lagMs: number | undefined): string {
  if (lagMs === undefined)
    return `ktck does not know when a leader removes a follower from the ISR. Return ${lagTime} when DescribeConfigs asks for the settings of a broker.`;
  const stated = `DescribeConfigs gives ${lagTime}=${lagMs}.`;
  return lagMs > longestQuickMs ? `${stated} Faults last longer than this, so set it to about 5000.` : stated;
}

/** Proposes a value of `waits.failoverMs`, which is twice the session timeout if that is known. */
function failoverAdvice(sessionMs: number | undefined): string {
  const proposal = sessionMs
    ? `add "failoverMs: ${2 * sessionMs}", which is twice its ${sessionTimeout}`
    : 'add failoverMs, with twice the time that your cluster needs to replace a killed leader';
  return `ktck assumes that a failover takes up to ${thresholds.failoverMs / 1000} s. Under waits in the subject file, ${proposal}.`;
}
