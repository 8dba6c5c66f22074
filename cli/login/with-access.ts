/**
 * Gives an adapter the login of `--command-config` or of the subject file. The code that reads it is loaded
 * only then.
 */
import { Option } from 'commander';
import type { Adapter } from '../../conformance/driver/subject/subject.ts';
import { CommandError, exitCodes } from '../exit.ts';
import type { AccessChoice } from './stated-access.ts';

export const commandConfigOption = (): Option =>
  new Option(
    '--command-config <file>',
    "TLS and SASL settings, as for Kafka's tools or librdkafka (client.properties)",
  );

/** Subjects that ktck sets up itself, and those that are no broker. */
const withoutLogin = /^(builtin:|apache-kafka@|reference-process|librdkafka-mock$|stdio:|client:|dir:)/;

/** Refuses `--command-config` for a subject that needs no login. */
export function refuseLoginFor(address: string | undefined, commandConfig: string | undefined): void {
  if (commandConfig !== undefined && withoutLogin.test(address ?? ''))
    throw new CommandError(exitCodes.usage, `${address} needs no login: leave out --command-config.`);
}

/** Wraps an adapter, so that it is opened with the stated login and accounts. */
export function withAccess<Opened>(adapter: Adapter<Opened>, choice: AccessChoice): Adapter<Opened> {
  const { commandConfig, security } = choice.described?.file ?? {};
  if ((choice.commandConfig ?? commandConfig ?? security) === undefined) return adapter;
  return {
    scheme: adapter.scheme,
    open: async (address, options) => {
      if (withoutLogin.test(address)) {
        options.progress(`Not used for the subject ${address}: commandConfig, security.`);
        return await adapter.open(address, options);
      }
      if (choice.adapter !== undefined)
        options.progress(`${choice.adapter} must use the login itself: it gets it as options.access.`);
      const access = await (await import('./stated-access.ts')).accessOf(choice, options);
      return await adapter.open(address, { ...options, access });
    },
  };
}
