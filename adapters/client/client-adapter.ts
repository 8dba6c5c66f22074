/**
 * Connects ktck to a client library in any language, for the address `client:COMMAND`. The command exchanges
 * lines of JSON with ktck, as for `stdio:`, and each case gets a process of its own.
 *
 * Errors  `SubjectUnavailable` if the command does not answer `hello`.
 */
import { publicAddress } from '../../conformance/driver/security/public-address.ts';
import { type ClientSubject, clientHello } from '../../conformance/driver/subject/client-adapter.ts';
import { StdioCommand } from '../stdio/stdio-command.ts';

export async function openClient(
  address: string,
  command: string,
  timeoutScale: number,
): Promise<ClientSubject> {
  const newProcess = (): StdioCommand => new StdioCommand(command, timeoutScale, clientHello);
  const first = newProcess();
  const { name, version, operations, features = [], settings = {} } = await first.introduce();
  await first.kill();
  return {
    name,
    version,
    address: publicAddress(address),
    source: first.source,
    operations: new Set(operations),
    features: new Set(features.includes('reset-latest') ? [...features, 'start-latest'] : features),
    settings,
    newProcess,
  };
}
