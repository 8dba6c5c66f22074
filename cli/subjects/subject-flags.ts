/**
 * Defines the argument and the flags that name a subject, for all commands that take one, and finds its
 * subject file.
 */
import { statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { Command } from 'commander';
import { fullAddress } from '../../conformance/driver/security/public-address.ts';
import type { AddressMapping } from '../../conformance/driver/subject/subject.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { commandConfigOption, refuseLoginFor } from '../login/with-access.ts';
import type { Choice } from './chosen-adapter.ts';
import { connectToOption, refuseMappingsFor } from './connect-to.ts';
import { fileScheme } from './file-scheme.ts';
import { readSubjectFile } from './subject-file.ts';

export interface SubjectFlags {
  readonly adapter?: string;
  readonly subject?: string;
  readonly commandConfig?: string;
  readonly connectTo?: readonly AddressMapping[] | undefined;
  readonly allowRemote: string[];
}

export const addSubject = (command: Command): Command =>
  addSubjectFlags(command.argument('[subject]', 'what to test, for example tcp:127.0.0.1:9092'));

/** Adds the flags that say how to reach the subject. */
export const addSubjectFlags = (command: Command): Command =>
  command
    .option('--adapter <file>', 'JavaScript or TypeScript file that connects ktck to the subject')
    .option('--subject <file>', 'file that describes the broker (ktck.subject.yaml)')
    .addOption(commandConfigOption())
    .addOption(connectToOption())
    .option(
      '--allow-remote <host>',
      'allow a host other than this machine (repeatable)',
      (value: string, all: string[]) => [...all, value],
      [],
    );

export const usualName = 'ktck.subject.yaml';

/**
 * Returns the subject that the command line names. Its file may also be named by the address, or lie beside
 * the program.
 */
export function choiceOf(
  address: string | undefined,
  { adapter, subject, commandConfig, connectTo }: Omit<SubjectFlags, 'allowRemote'>,
): Choice {
  if (adapter === undefined) refuseLoginFor(address, commandConfig);
  refuseMappingsFor(address, { adapter, connectTo });
  const inAddress = address?.startsWith(fileScheme) ? address.slice(fileScheme.length) : undefined;
  if (inAddress !== undefined && subject !== undefined && resolve(subject) !== resolve(inAddress))
    throw new CommandError(exitCodes.usage, `${address} names another subject file: leave out --subject.`);
  const named = subject ?? inAddress;
  const path = named ?? (adapter === undefined ? usualPlaces(address).find(isFile) : undefined);
  if (path === undefined) return { address, adapter, commandConfig, connectTo };
  return {
    address,
    adapter,
    commandConfig,
    connectTo,
    described: { path, file: readSubjectFile(path), isFound: named === undefined },
  };
}

/**
 * Lists where a subject file is looked for: without an address in the working directory, and for `exec:` in
 * the folder of the program, which may follow an interpreter.
 */
function usualPlaces(address: string | undefined): string[] {
  if (address === undefined) return [usualName];
  if (!address.startsWith('exec:')) return [];
  const words =
    fullAddress(address)
      .slice('exec:'.length)
      .match(/"[^"]*"|'[^']*'|\S+/g) ?? [];
  const option = words.findIndex((word) => word.startsWith('-'));
  const beforeOptions = option < 0 ? words : words.slice(0, option);
  const programs = beforeOptions.map((word) => word.replace(/^["']|["']$/g, '')).filter(isFile);
  return programs.map((program) => join(dirname(program), usualName));
}

export function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
