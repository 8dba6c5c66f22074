/**
 * A subject file with `launch` or `commands`: the runner starts the nodes, restarts them after a crash, and
 * stops them at the end.
 *
 * Shape   with a `tcp:` address the first nodes listen there. Where a broker answers there already, that one
 *         is tested as it is.
 * Errors  `SubjectUnavailable` when the first start fails.
 */
import { shownCommand } from '../../conformance/driver/security/shown-commands.ts';
import type { Adapter } from '../../conformance/driver/subject/subject.ts';
import { targetOf } from '../tcp/address-mapping.ts';
import { isListening } from '../tcp/discover.ts';
import { permittedAddresses, tcpAdapter } from '../tcp/tcp-adapter.ts';
import { hostAndPort, isLoopback, type TcpAddress } from '../tcp/tcp-address.ts';
import { buildOnce } from './build-command.ts';
import { isProxy, type LaunchOptions, settingsOf } from './launch-options.ts';
import { openLaunched } from './launched-subject.ts';
import { openProxy } from './proxy-subject.ts';
import { openWithinZooKeeperLimits } from './zookeeper-limits.ts';

/** Creates the adapter for one subject file. */
export const launchAdapter = (options: LaunchOptions): Adapter => ({
  scheme: 'tcp',
  open: async (address, adapterOptions) => {
    const { allowRemote, progress } = adapterOptions;
    const given = address.startsWith('tcp:')
      ? permittedAddresses(address, adapterOptions).map((each) => targetOf(each, adapterOptions))
      : [];
    const unused = await reasonNotToLaunch(given, 'launch' in options);
    if (unused !== undefined) {
      const what = 'launch' in options ? 'launch command' : 'start command';
      progress(`${unused}: the ${what} is not used, and the broker is not restarted after a crash.`);
      return await tcpAdapter.open(address, adapterOptions);
    }

    const fixed = 'commands' in options ? options.commands.addresses : undefined;
    const addresses = fixed ? permittedAddresses(`tcp:${fixed.join()}`, { allowRemote }) : given;
    const command = shownCommand('launch' in options ? options.launch.argv : options.commands.start);
    await buildOnce(settingsOf(options), adapterOptions);
    progress(`Starting ${command}`);
    const name = addresses[0] ? hostAndPort(addresses[0]) : command;
    if (isProxy(options)) return await openProxy({ name, address, options, addresses }, adapterOptions);
    return await openWithinZooKeeperLimits(options, adapterOptions.workDirectory, (limited) =>
      openLaunched({ name, address, options: limited, addresses }, adapterOptions),
    );
  },
});

/**
 * Says why the runner must not start nodes at these addresses: one is in use, or a process would have to run
 * on another machine. Returns `undefined` if it may.
 */
async function reasonNotToLaunch(
  addresses: readonly TcpAddress[],
  isProcess: boolean,
): Promise<string | undefined> {
  for (const address of addresses) {
    if (isProcess && !isLoopback(address.host)) return `${address.host} is not this machine`;
    if (await isListening(address)) return `A broker already listens on ${hostAndPort(address)}`;
  }
  return undefined;
}
