/**
 * The address of a subject may be a command with a password, and reports get published. So an address has two
 * forms. The public one has the program and an id in place of the arguments and variables, as in
 * `exec:./broker#3f9a1c2b70`. Only an adapter asks for the full one.
 *
 * Errors  `SubjectUnavailable` for an id that this machine has not saved.
 */
import { SubjectUnavailable } from '../subject/subject.ts';
import { keepPasswordsIn } from './passwords.ts';
import { saveAddress, savedAddress } from './saved-addresses.ts';
import { keepPhrase } from './secrets.ts';
import { programOf } from './shown-commands.ts';

/** Whether the address has a command for a shell. */
export const hasCommand = (address: string): boolean => /^(exec|stdio|client):/.test(address);

/**
 * Returns the part of an address that may be shown. Of the address of a user's adapter it is only the scheme,
 * if the rest has a login or a parameter.
 */
function shownPartOf(address: string): string {
  const [, scheme, rest = ''] = /^([a-z][\w+.-]*):(.*)$/is.exec(address) ?? [];
  if (scheme === undefined || ['builtin', 'file', 'dir'].includes(scheme)) return address;
  if (!hasCommand(address)) return /[@=\s]/.test(rest) ? `${scheme}:` : address;
  return rest.trim() === '' || programOf(rest) === rest.trim() ? address : `${scheme}:${programOf(rest)}`;
}

/** Splits a public address that has an id. Returns `undefined` for any other address. */
function partsOf(address: string): { readonly shown: string; readonly id: string } | undefined {
  const [, shown, id] = /^([a-z][\w+.-]*:.*)#([0-9a-f]{10})$/i.exec(address) ?? [];
  const mayHaveId = shown !== undefined && (hasCommand(shown) || shown.endsWith(':'));
  return mayHaveId && shownPartOf(shown) === shown ? { shown, id: id! } : undefined;
}

/** Returns the public form of an address in either form. It saves the full form if the two differ. */
export function publicAddress(address: string): string {
  const shown = shownPartOf(address);
  if (shown === address || partsOf(address)) return address;

  const hidden = `${shown}#${saveAddress(address)}`;
  // A user's adapter gets the full form, and may repeat it.
  keepPhrase(address, hidden);
  return hidden;
}

/** Returns the full form of an address in either form, or `undefined` if another machine has it. */
export function fullAddressIfKnown(address: string): string | undefined {
  const parts = partsOf(address);
  if (parts === undefined) return address;
  const saved = savedAddress(parts.id);
  return saved !== undefined && shownPartOf(saved) === parts.shown ? saved : undefined;
}

/** Returns the full form of an address in either form, and registers its passwords for the nodes' logs. */
export function fullAddress(address: string): string {
  const full = fullAddressIfKnown(address);
  if (full === undefined)
    throw new SubjectUnavailable(
      `${address} stands for an address with arguments, which only the machine that made the report has saved. Write the whole address in its place.`,
    );

  publicAddress(full);
  keepPasswordsIn(full);
  return full;
}

/** Returns the scheme and the program of an address in either form, which are the same on every machine. */
export const programAddress = (address: string): string => partsOf(address)?.shown ?? shownPartOf(address);
