/**
 * Runs the ZooKeeper server as this process, and waits for the sessions that killed brokers have left in one.
 *
 * Units   milliseconds.
 * Errors  `StartRefused`; a later failure is the value `{ failed }`.
 */
import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { BrokerConfig } from '../../../core/config/broker-config.ts';
import { LACKED_FEATURES_VARIABLE } from './lacked-features.ts';
import { startZooKeeper } from './start-zookeeper.ts';
import { type End, readyLine, untilAsked } from './until-asked.ts';
import { askWord } from './zookeeper-word.ts';

/**
 * Shorter than in production, where the server stands on another machine: a session can be as short as 1 s.
 */
const TICK_MS = 500;
export const SESSION_TIMEOUT = 'zookeeper.session.timeout.ms';

/** The server grants what its brokers ask for. */
const longestSessionMs = (config: BrokerConfig): number =>
  Math.max(20 * TICK_MS, config.number(SESSION_TIMEOUT));

/** Returns a function that tells the user and the runner of each lacking feature once. */
function lackedFeatureReporter(): (feature: string) => void {
  const reported = new Set<string>();
  return (feature) => {
    if (reported.has(feature)) return;
    reported.add(feature);
    process.stderr.write(`Note: a client needs ${feature}, which this ZooKeeper server does not support.\n`);
    const file = process.env[LACKED_FEATURES_VARIABLE];
    if (file) appendFileSync(file, `${feature}\n`);
  };
}

export async function runZooKeeper(
  place: { readonly dataDirectory: string; readonly port: number },
  config: BrokerConfig,
  write: (line: string) => void,
): Promise<End> {
  return await untilAsked(async () => {
    const server = await startZooKeeper({
      ...place,
      tickMs: TICK_MS,
      maxSessionTimeoutMs: longestSessionMs(config),
      onLackedFeature: lackedFeatureReporter(),
    });
    write(readyLine({ bootstrap: [], nodes: [], zookeeper: server.address }));
    return { failed: server.failed, stop: server.close };
  });
}

/**
 * After a kill of the whole cluster its brokers are still registered, but no longer than their sessions last.
 */
export async function lastSessionsEnded(
  zookeeper: string,
  brokers: readonly number[],
  config: BrokerConfig,
  signal: AbortSignal,
): Promise<void> {
  const deadline = performance.now() + longestSessionMs(config) + 2 * TICK_MS;
  const isRegistered = async (): Promise<boolean> =>
    [...(await askWord(zookeeper, 'dump')).matchAll(/\/brokers\/ids\/(\d+)$/gm)].some(([, id]) =>
      brokers.includes(Number(id)),
    );
  if (!(await isRegistered())) return;
  process.stderr.write(
    `Note: the brokers were not stopped cleanly. They start when their sessions have expired (${SESSION_TIMEOUT}).\n`,
  );
  while (performance.now() < deadline && (await isRegistered())) await sleep(100, undefined, { signal });
}
