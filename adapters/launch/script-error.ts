/** Explains why a script that exists cannot run. The system only says "not found" or "permission denied". */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';

const largestScriptBytes = 1024 * 1024;

/**
 * Explains why the command's script cannot run, as a clause ", because …". It is empty if no cause is found.
 */
export function scriptError([program = '', flag, line = '']: readonly string[], cwd: string): string {
  const name =
    flag === '-c' && /\b(ba)?sh$/.test(program) ? line.replace(/^exec /, '').split(' ')[0]! : program;
  try {
    const error = name.includes('/') ? errorOf(name, cwd) : undefined;
    return error === undefined ? '' : `, because ${name} ${error}`;
  } catch {
    return ''; // The error of the system already says that the file is missing or unreadable.
  }
}

/**
 * Says that the script is not executable, has CRLF line ends or names a missing interpreter, if that is so.
 */
function errorOf(name: string, cwd: string): string | undefined {
  const path = resolve(cwd, name);
  const { mode, size } = statSync(path);
  if ((mode & 0o111) === 0) return `is not executable: run chmod +x ${name}`;
  if (size > largestScriptBytes) return undefined;
  const [firstLine, interpreter] = /^#! *(\S+)[^\n]*/.exec(readFileSync(path, 'utf8')) ?? [];
  if (firstLine?.endsWith('\r')) return 'has CRLF line ends: save it with LF';
  if (interpreter === undefined || existsSync(resolve(cwd, interpreter))) return undefined;
  return `names the interpreter ${interpreter}, which does not exist: correct its first line`;
}

/**
 * Describes an exit code. For 126 and 127, with which a shell and `env` say that they cannot run a program,
 * it adds the cause.
 */
export const exitText = (code: number | null, argv: readonly string[], cwd: string): string =>
  `ended with code ${code}${code === 126 || code === 127 ? scriptError(argv, cwd) : ''}`;
