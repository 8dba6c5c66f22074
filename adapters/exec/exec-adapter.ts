/**
 * `exec:COMMAND`: the runner starts the command once for each node on free ports, as with `launch` in a
 * subject file.
 *
 * Shape   a shell runs the command, so that it can use $KTCK_LISTEN and $KTCK_DATA_DIR.
 */
import { fullAddress, publicAddress } from '../../conformance/driver/security/public-address.ts';
import { programOf } from '../../conformance/driver/security/shown-commands.ts';
import type { Adapter } from '../../conformance/driver/subject/subject.ts';
import { defaultControl, type LaunchOptions, type NodeSettings } from '../launch/launch-options.ts';
import { openLaunched } from '../launch/launched-subject.ts';

/** What a subject file says about the broker, apart from its command. */
export type ExecOptions = Omit<LaunchOptions, 'launch' | 'commands'> & {
  readonly settings?: Omit<NodeSettings, 'cwd'>;
};

const commandIn = (address: string): string => address.replace(/^exec:/, '').trim();

export const execAdapter = ({ settings, ...rest }: ExecOptions = { control: defaultControl }): Adapter => ({
  scheme: 'exec',
  open: async (address, adapterOptions) => {
    const command = commandIn(fullAddress(address));
    const shown = publicAddress(address);
    adapterOptions.progress(`Starting ${programOf(command)} …`);
    const options = { ...rest, launch: { ...settings, argv: ['sh', '-c', command], cwd: process.cwd() } };
    return await openLaunched(
      { name: commandIn(shown), address: shown, options, addresses: [] },
      adapterOptions,
    );
  },
});
