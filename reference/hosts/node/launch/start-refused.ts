/**
 * Why a node did not start, for people.
 *
 * Shape   one error with a kind; commands turn the kind into an exit code.
 * Errors  this is the error.
 */

import { MetadataError } from '../../../cluster/metadata/record-framing.ts';
import { DiskFault } from '../../../core/ports/disk.ts';
import { NodeUnavailable } from '../../../node/broker/node.ts';

/**
 * `config`: what was asked makes no sense · `data`: the directory holds what cannot be followed ·
 * `unavailable`: the machine says no.
 */
export type RefusalKind = 'config' | 'data' | 'unavailable';

/** `startCluster` throws this if a node cannot start. The message gives the reason. */
export class StartRefused extends Error {
  override readonly name = 'StartRefused';
  readonly kind: RefusalKind;

  constructor(kind: RefusalKind, sentence: string) {
    super(sentence);
    this.kind = kind;
  }
}

const REASONS: Readonly<Record<string, string>> = {
  EADDRINUSE: 'it is in use',
  EADDRNOTAVAIL: 'this machine has no such address',
  EACCES: 'permission denied',
  EPERM: 'permission denied',
  ENOENT: 'it cannot be created there',
  ENOTDIR: 'it is not a directory',
  EROFS: 'the file system is read-only',
  ENOSPC: 'the disk is full',
};

/** An error of Node in words. */
export function reasonOf(error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException;
  return (code === undefined ? undefined : REASONS[code]) ?? message;
}

/** What ends a node before it serves is a refusal to start, unless it is a bug. */
export function refusalOf(error: unknown): unknown {
  if (error instanceof DiskFault)
    return new StartRefused('unavailable', sentence(`the disk failed: ${error.message}`));
  if (error instanceof NodeUnavailable) return new StartRefused('unavailable', sentence(error.message));
  if (error instanceof MetadataError) return new StartRefused('data', sentence(error.message));
  return error;
}

/** Only a plain word gets a capital: the name of a setting, a file or a topic keeps its spelling. */
export const sentence = (words: string): string =>
  `${words.replace(/^[a-z](?=[a-z]*[,:]? )/, (letter) => letter.toUpperCase()).replace(/\.$/, '')}.`;
