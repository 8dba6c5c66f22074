/**
 * Some tests change dynamic broker settings or feature levels. That would affect the later tests, and would
 * stay on a user's cluster. So this file watches all requests to one cluster, reads the former values before
 * it passes such a change on, and restores them afterwards. Its own requests are in no transcript.
 *
 * It ignores the topics and groups of the tests, and simulated clusters, of which nothing stays. ACLs, quotas
 * and credentials are in driver/security/remove-security-changes.ts.
 */
import type { Answer, OperationName, Operations } from '../../../driver/subject/operations.ts';
import type { Session } from '../../../driver/subject/session.ts';
import { prefixOf, type Subject } from '../../../driver/subject/subject.ts';
import { type Change, changesIn, mayHaveApplied, type Resource, resourceText } from './setting-changes.ts';
import { readSettings, restoreSettings, type Settings } from './setting-requests.ts';

/** What the tests have done to the settings of one resource. */
interface ChangedResource {
  readonly resource: Resource;
  /** Its settings before the first change, or `undefined` if they could not be read. */
  readonly former: Promise<Settings | undefined>;
  /** The changes that the cluster has not refused. */
  readonly changes: Set<Change>;
}

interface Connection {
  readonly node: number;
  /** The changes whose response has not been read. */
  unanswered: Change[];
}

export class ChangedSettings {
  readonly subject: Subject;
  readonly #inner: Subject;
  readonly #sessionOf: () => Session | undefined;
  readonly #resources = new Map<string, ChangedResource>();
  readonly #connections = new Map<number, Connection>();
  #runningTests = 0;
  #restoring: Promise<unknown> = Promise.resolve();

  /** `sessionOf` returns the session of the cluster, if one runs. */
  constructor(subject: Subject, sessionOf: () => Session | undefined) {
    this.#inner = subject;
    this.#sessionOf = sessionOf;
    this.subject = subject.clock === 'real' ? { ...subject, call: this.#call } : subject;
  }

  /** Whether some setting may not have its former value. */
  get isChanged(): boolean {
    return this.#resources.size > 0;
  }

  /**
   * Runs a test. If no other test runs when it ends, and `isUsable` says so for its result, it then restores
   * the settings, and the next test waits for that.
   */
  async during<Result>(test: () => Promise<Result>, isUsable: (result: Result) => boolean): Promise<Result> {
    this.#runningTests++;
    if (this.isChanged) await this.#restoring;
    const result = await test().finally(() => this.#runningTests--);
    if (this.#runningTests === 0 && this.isChanged && isUsable(result)) await this.restore();
    return result;
  }

  /** Restores the settings, and describes those for which that has failed. A later call tries them again. */
  async restore(): Promise<string[]> {
    const restoring = this.#restoring.then(async () => await this.#restoreAll());
    this.#restoring = restoring;
    return await restoring;
  }

  /** Forgets the cluster. */
  clear(): void {
    this.#resources.clear();
    this.#connections.clear();
  }

  /** Restores the resources, the one that was changed last first. */
  async #restoreAll(): Promise<string[]> {
    const failures: string[] = [];
    for (const [key, { resource, former, changes }] of [...this.#resources].reverse()) {
      const session = this.#session;
      const names = session ? await restoreSettings(session, resource, await former, [...changes]) : [];
      if (names.length === 0) this.#resources.delete(key);
      else failures.push(`${names.join(', ')} of ${resourceText(resource)}`);
    }
    return failures;
  }

  /** The session for its own requests. */
  get #session(): Session | undefined {
    const session = this.#sessionOf();
    return session && { ...session, subject: this.#inner };
  }

  /** Passes a request on at once, unless it changes settings, and a response, unless it may refuse that. */
  readonly #call: Subject['call'] = (operation, args) => {
    const { connection: id, bytes } = args as { connection: number; bytes: string };
    const connection = this.#connections.get(id);
    if (operation === 'wire.close') this.#connections.delete(id);

    const isRequest = operation === 'wire.send' && connection !== undefined;
    const changes = isRequest ? changesIn(bytes, prefixOf(this.#inner.limits)) : [];
    const isWatched = operation === 'wire.open' || changes.length > 0 || connection?.unanswered[0];
    return isWatched ? this.#callAndNote(operation, args, changes) : this.#inner.call(operation, args);
  };

  /** Performs the operation, and notes the connection that it opens, its changes, or their refusal. */
  async #callAndNote<Name extends OperationName>(
    operation: Name,
    args: Operations[Name]['args'],
    changes: readonly Change[],
  ): Promise<Answer<Name>> {
    const { node, connection: id } = args as { node: number; connection: number };
    const connection = this.#connections.get(id);
    if (connection && changes.length > 0) await this.#noteChanges(connection, changes);

    const answer = await this.#inner.call(operation, args);
    if (!('ok' in answer)) return answer;
    const ok = answer.ok as { readonly connection: number; readonly frame?: string };
    if (operation === 'wire.open' && node !== this.#sessionOf()?.zookeeper)
      this.#connections.set(ok.connection, { node, unanswered: [] });
    if (connection?.unanswered[0] && ok.frame)
      this.#noteResponse(connection, Uint8Array.fromBase64(ok.frame));
    return answer;
  }

  /** Notes the changes in a request, after it has read the former settings of their resources. */
  async #noteChanges(connection: Connection, changes: readonly Change[]): Promise<void> {
    for (const change of changes) {
      const { resource } = change;
      const session = this.#session;
      if (!session) return;

      const entry = this.#resources.getOrInsertComputed(`${resource.type} ${resource.name}`, () => ({
        resource,
        former: readSettings(session, resource, connection.node),
        changes: new Set<Change>(),
      }));
      await entry.former;
      entry.changes.add(change);
      connection.unanswered.push(change);
    }
  }

  /** Drops the changes that this response refuses. */
  #noteResponse(connection: Connection, frame: Uint8Array): void {
    const correlationId = frame.byteLength < 4 ? undefined : Buffer.from(frame).readInt32BE();
    const answered = connection.unanswered.filter((each) => each.correlationId === correlationId);
    connection.unanswered = connection.unanswered.filter((each) => !answered.includes(each));
    for (const change of answered.filter((each) => !mayHaveApplied(each, frame)))
      for (const { changes } of this.#resources.values()) changes.delete(change);
  }
}
