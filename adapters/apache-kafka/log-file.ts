/**
 * Passes the log file and the standard error of a JVM to the output of a node. A JVM may run other nodes
 * before and after.
 */
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import type { OutputLog } from '../common/output-log.ts';
import type { ManagedProcess } from '../common/processes.ts';

const pollMs = 100;
const mostBytes = 64 * 1024;

export const sizeOf = (file: string): number => statSync(file, { throwIfNoEntry: false })?.size ?? 0;

/** Reads the text between two positions of a file, or its end if it has more than `limitBytes`. */
export function textBetween(
  file: string,
  position: number,
  endPosition: number,
  limitBytes = mostBytes,
): string {
  if (endPosition <= position) return '';
  const bytes = Buffer.alloc(Math.min(endPosition - position, limitBytes));
  const descriptor = openSync(file, 'r');
  readSync(descriptor, bytes, 0, bytes.byteLength, endPosition - bytes.byteLength);
  closeSync(descriptor);
  return bytes.toString('utf8');
}

/** Adds what the JVM writes to the log, until `ended` resolves with how the node has ended. */
export async function followJvm(
  log: OutputLog,
  { child }: ManagedProcess,
  file: string,
  ended: Promise<string>,
): Promise<void> {
  let position = sizeOf(file);
  const read = (): void => {
    const size = sizeOf(file);
    log.add(textBetween(file, position, size, log.file ? Infinity : mostBytes), file);
    position = size;
  };
  const keep = (bytes: Buffer): void => log.add(bytes.toString('utf8'));
  const timer = setInterval(read, pollMs).unref();
  child.stderr!.on('data', keep);
  const how = await ended;
  child.stderr!.off('data', keep);
  clearInterval(timer);
  read();
  log.ended(how);
}
