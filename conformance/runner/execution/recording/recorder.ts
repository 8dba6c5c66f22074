/**
 * Records everything that a case asks of its subject and gets back, so that `ktck recheck` can judge it again
 * without the subject.
 *
 * A recording is compressed JSON: a line with the session, and then one for each operation. None is kept of a
 * case that has exchanged more than 8 MiB, or has sent or received a credential.
 */
import { gzipSync } from 'node:zlib';
import { apisWithCredentials } from '../../../driver/security/credentials.ts';
import { bytesWithoutSecrets } from '../../../driver/security/secrets.ts';
import type { Answer, ListenerChoice, OperationName } from '../../../driver/subject/operations.ts';
import { apiNameOf } from '../../../driver/subject/ranges.ts';
import type { Session } from '../../../driver/subject/session.ts';
import type { Subject } from '../../../driver/subject/subject.ts';
import { foundDefaults } from '../../../driver/topics/defaults.ts';

const mostCharacters = 8 * 1024 * 1024;

/** The fields of a session that a replay makes anew. The others are data. */
const rebuiltFields = ['subject', 'advertised', 'common', 'deadlines', 'isStopped', 'release'] as const;
type SessionData = Omit<Session, (typeof rebuiltFields)[number]>;

/** The facts of the session that a case sees. */
export interface RecordedSession {
  readonly cluster: SessionData;
  readonly advertised: readonly (readonly [string, { readonly min: number; readonly max: number }])[];
  readonly capabilities: readonly string[];
  readonly clock: Subject['clock'];
  readonly waits?: Subject['waits'];
  readonly knownAs?: string;
  /** The configurations that topics of the cases need on this cluster, if any case has asked for them. */
  readonly defaults?: Readonly<Record<string, string>> | undefined;
  /** The prefix of the case's topics, and whether it deletes them. */
  readonly prefix: string;
  readonly tidy: boolean;
}

/**
 * One operation. `done` is its place in the order of the answers; absent if none came before the case ended.
 */
export interface RecordedCall {
  readonly operation: OperationName;
  readonly args: object;
  answer?: Answer<OperationName>;
  /** The error of the adapter, in place of an answer. */
  fault?: string;
  done?: number;
}

/** Records the operations of one case. */
export class Recorder {
  readonly session: Session;
  readonly #facts: RecordedSession;
  readonly #calls: RecordedCall[] = [];
  #answers = 0;
  #characters = 0;

  /** Makes `session`, a copy of the given one whose subject records each call. */
  constructor(session: Session, naming: Pick<RecordedSession, 'prefix' | 'tidy'>) {
    const { subject, advertised } = session;
    const { capabilities, clock, waits = {}, knownAs } = subject;
    this.#facts = {
      cluster: { ...dataOf(session), learnt: { ...session.learnt } },
      advertised: [...advertised],
      capabilities: [...capabilities],
      clock,
      waits,
      ...(knownAs && { knownAs }),
      ...naming,
    };

    const call: Subject['call'] = async (operation, args) => {
      const entry: RecordedCall = { operation, args };
      this.#keep(entry, args);
      try {
        const answer = await subject.call(operation, args);
        entry.answer = answer as Answer<OperationName>;
        this.#characters += sizeOf(answer);
        return answer;
      } catch (error) {
        entry.fault = (error as Error).message;
        throw error;
      } finally {
        entry.done = this.#answers++;
      }
    };

    const { name, version, address } = subject;
    this.session = {
      ...session,
      subject: {
        name,
        version,
        address,
        capabilities,
        clock,
        waits,
        ...(knownAs && { knownAs }),
        ...(subject.outputs && { outputs: subject.outputs }),
        call,
        diagnostics: () => subject.diagnostics(),
        stop: async () => await subject.stop(),
      },
    };
  }

  /** Returns the compressed recording, or nothing if the case exchanged too much, or a credential. */
  recording(): Uint8Array | undefined {
    if (this.#characters > mostCharacters || this.#calls.some(hasCredential)) return undefined;
    const facts = { ...this.#facts, defaults: foundDefaults(this.session) };
    const lines = [facts, ...this.#calls].map((line) =>
      JSON.stringify(line, (key, value) => (key === 'password' ? '' : value)),
    );
    return gzipSync(lines.join('\n'));
  }

  /** Adds a call to the recording, or empties it once it exceeds its limit. */
  #keep(entry: RecordedCall, args: object): void {
    this.#characters += sizeOf(args);
    if (this.#characters > mostCharacters) this.#calls.length = 0;
    else this.#calls.push(entry);
  }
}

function hasCredential({ operation, args, answer }: RecordedCall): boolean {
  const { bytes, listener } = args as { bytes?: string; listener?: ListenerChoice };
  if (operation === 'wire.open') return listener?.protocol.startsWith('SASL') ?? false;
  const ok = answer && 'ok' in answer ? answer.ok : {};
  const data = Uint8Array.fromBase64(
    bytes ?? ('frame' in ok ? String(ok.frame) : 'bytes' in ok ? String(ok.bytes) : ''),
  );
  // The two bytes after the length of a request are its API key.
  const api = operation === 'wire.send' && data[4] === 0 ? apiNameOf(data[5] ?? 0) : undefined;
  return apisWithCredentials.has(api ?? '') || bytesWithoutSecrets(data) !== data;
}

/** Returns the fields of a session that a recording stores. */
const dataOf = (session: Session): SessionData =>
  Object.fromEntries(
    Object.entries(session).filter(([name]) => !(rebuiltFields as readonly string[]).includes(name)),
  ) as unknown as SessionData;

/** Estimates the size of a value: the lengths of its strings, and 8 for any other leaf. */
function sizeOf(value: unknown): number {
  if (typeof value === 'string') return value.length;
  if (typeof value !== 'object' || value === null) return 8;
  let size = 0;
  for (const key in value) size += sizeOf((value as Record<string, unknown>)[key]);
  return size;
}
