/**
 * Finds the reports of a subject, whichever command has written them, and however it has spelled the subject.
 *
 * Shape   it looks two levels below the working directory. A run that writes elsewhere notes its folder in
 *         `.ktck`, if that exists.
 * Errors  none: what cannot be read is passed over.
 */
import { closeSync, openSync, readdirSync, readFileSync, readSync, writeFileSync } from 'node:fs';
import { join, relative, resolve, sep } from 'node:path';
import { isLoopback, parseTcpAddress } from '../../adapters/tcp/tcp-address.ts';
import { fullAddressIfKnown, programAddress } from '../../conformance/driver/security/public-address.ts';
import type { Header } from '../../conformance/judging/report.ts';
import { repeatFolder } from '../../conformance/runner/command-line.ts';

export interface SubjectName {
  readonly address: string;
  readonly file?: { readonly path: string } | undefined;
}

const depth = 2;
const otherFolders = '.ktck/other-reports';
const mostOthers = 20;
const headerBytes = 256 * 1024;

/** Normalises an address, so that different spellings of one subject are equal. */
function canonicalAddress(address: string): string {
  const [, scheme, rest = ''] = /^(\w+):(.*)$/s.exec(address) ?? [];
  if (scheme === 'file' || scheme === 'dir') return `${scheme}:${resolve(rest)}`;
  if (scheme !== 'tcp') return address.replace(/(^\w+:|\s)\s*(\.\/)?/g, '$1').trim();
  const nodes = rest.split(',').map((each) => {
    const node = parseTcpAddress(`tcp:${each}`);
    return node && isLoopback(node.host) ? `:${node.port}` : each;
  });
  return `tcp:${nodes.sort().join()}`;
}

/**
 * Whether two addresses name one subject. A report from another machine has only the program of a command,
 * without its arguments.
 */
function isSameAddress(one: string, other: string): boolean {
  const full = [one, other].flatMap((address) => fullAddressIfKnown(address) ?? []);
  const [first, second] = (full.length === 2 ? full : [one, other].map(programAddress)).map(canonicalAddress);
  return first === second;
}

/**
 * Whether two reports are about the same subject. An address with a subject file is also the subject of this
 * file alone.
 */
export function isSameSubject(one: SubjectName, other: SubjectName): boolean {
  const has = ({ address, file }: SubjectName, wanted: string): boolean =>
    [address, ...(file ? [`file:${file.path}`] : [])].some((each) => isSameAddress(each, wanted));
  return has(one, other.address) || has(other, one.address);
}

/** Returns the items that `read` finds, or none if it throws. */
function orNone<Item>(read: () => Item[]): Item[] {
  try {
    return read();
  } catch {
    return [];
  }
}

/** Whether the search for reports enters a folder of this name. */
const isSearched = (name: string): boolean => name === '.ktck' || !/^(\.|node_modules$)/.test(name);

/** Lists a folder and those below it, down to this depth. */
function foldersIn(folder: string, levels: number): string[] {
  const entries = levels === 0 ? [] : orNone(() => readdirSync(folder, { withFileTypes: true }));
  const below = entries.filter((each) => each.isDirectory() && isSearched(each.name));
  return [folder, ...below.flatMap(({ name }) => foldersIn(join(folder, name), levels - 1))];
}

/** Reads the folders of reports that lie outside the searched ones. */
const notedFolders = (): string[] => orNone(() => readFileSync(otherFolders, 'utf8').trim().split('\n'));

/** Remembers the folder of a report if the search for reports would not find it. */
export function noteReportFolder(folder: string): void {
  const names = relative('.', folder).split(sep);
  if (names.length <= depth && names.every(isSearched)) return;
  const all = [...notedFolders().filter((each) => each !== resolve(folder)), resolve(folder)];
  try {
    writeFileSync(otherFolders, `${all.slice(-mostOthers).join('\n')}\n`);
  } catch {
    // Only the folder of the report has to be writable.
  }
}

/** Reads the header of the run in a folder, unless it is one of `ktck verify`. */
function headerIn(folder: string): Header[] {
  const file = openSync(join(folder, 'events.ndjson'), 'r');
  try {
    const start = Buffer.allocUnsafe(headerBytes);
    const [line = ''] = start.toString('utf8', 0, readSync(file, start)).split('\n', 1);
    const { header } = JSON.parse(line) as { header: Header };
    return header.tool.name === 'ktck' && header.invocation.argv[0] !== 'verify' ? [header] : [];
  } finally {
    closeSync(file);
  }
}

/** Leaves out the report of a repeated test unless it is the only one, so that entries keep their numbers. */
export function withoutRepeats(folders: readonly string[]): string[] {
  return folders.filter((folder) => folders.length === 1 || resolve(folder) !== resolve(repeatFolder));
}

/**
 * Lists the folders with a report of the subject, or of any subject. It leaves out the reports of `ktck
 * verify`.
 */
export const reportFoldersOf = (subject?: SubjectName): string[] =>
  [...new Set([...foldersIn('.', depth), ...notedFolders()])].filter((folder) =>
    orNone(() => headerIn(folder)).some((header) => !subject || isSameSubject(header.subject, subject)),
  );
