/**
 * A log directory holds only partitions: a remote directory in it would stop this start and every later one.
 */
import fs from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import type { BrokerConfig } from '../../../core/config/broker-config.ts';
import { hasRemoteTier } from '../../../core/config/remote-settings.ts';
import { storeSettings } from '../remote/remote-settings.ts';
import { StartRefused } from './start-refused.ts';

/** Call it before the remote directory is made. */
export function checkRemoteDirectory(config: BrokerConfig, logDirectories: readonly string[]): void {
  const remote = storeSettings(Object.fromEntries(config.layers.file)).get('dir');
  if (remote === undefined || !hasRemoteTier(config)) return;
  const around = logDirectories.find((path) => `${real(remote)}${sep}`.startsWith(`${real(path)}${sep}`));
  if (around !== undefined)
    throw new StartRefused(
      'data',
      `The remote directory ${remote} is in the data directory ${around}. Name one outside of it with --remote or rsm.config.dir.`,
    );
}

/** Without symbolic links, as far as the path exists. */
function real(path: string): string {
  const whole = resolve(path);
  return fs.existsSync(whole) ? fs.realpathSync(whole) : join(real(dirname(whole)), basename(whole));
}
