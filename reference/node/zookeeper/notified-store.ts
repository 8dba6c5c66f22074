/**
 * A broker's copy of znodes that any broker may change: it follows the notifications that come with each
 * change.
 *
 * Shape   an actor that does one job at a time, so that what it has read is never applied after something
 *         newer.
 * Units   a notification is kept for 15 minutes.
 * Source  kafka@3.9:core/src/main/scala/kafka/common/ZkNodeChangeNotificationListener.scala
 */
import { ask, askAll, StepRunner, type Steps } from '../../cluster/zk-controller/steps.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import type { MonotonicMs } from '../../core/base/ids.ts';
import {
  ANY_VERSION,
  isZkFailure,
  type ZkConnection,
  type ZkEvent,
  type ZkSessionListener,
} from '../../zookeeper/api/zookeeper.ts';

const CHANGES_KEPT_MS = 15 * 60_000;

export interface Notification {
  readonly folder: string;
  readonly data: Uint8Array;
}

export abstract class NotifiedStore implements Actor, ZkSessionListener {
  abstract readonly name: string;
  readonly #folders: readonly string[];
  readonly #steps: StepRunner;
  readonly #jobs: (() => void)[] = [];
  /** The notifications that were read, by path, with the time of their creation. */
  #seen = new Map<string, number>();
  #wallMs = 0;
  #isBusy = false;
  #isOutdated = true;
  /** Notifications may have been deleted while this broker had no connection. */
  #mustReload: boolean;

  /** `folders` have the notifications. */
  constructor(zookeeper: ZkConnection, folders: readonly string[], isLoaded: boolean) {
    this.#folders = folders;
    this.#mustReload = !isLoaded;
    this.#steps = new StepRunner(zookeeper);
    zookeeper.listen(this);
  }

  /** Creates the folders, and reads everything. */
  protected abstract reload(): Steps<void>;

  /** Reads what the notifications name. */
  protected abstract apply(notifications: readonly Notification[]): Steps<void>;

  connected(): void {
    this.#isOutdated = true;
    this.#mustReload = true;
  }

  disconnected(): void {}

  expired(): void {}

  watched({ path }: ZkEvent): void {
    if (this.#folders.some((folder) => folder === path)) this.#isOutdated = true; // ACL-008
  }

  hasMail(): boolean {
    return this.#steps.hasMail() || (!this.#isBusy && (this.#isOutdated || this.#jobs.length > 0));
  }

  nextDeadline(): MonotonicMs | undefined {
    return undefined;
  }

  turn(now: Now): void {
    this.#wallMs = now.wallMs;
    const ignore = (): void => {};
    if (!this.#isBusy && this.#jobs.length > 0) this.#jobs.shift()!();
    else if (!this.#isBusy && this.#isOutdated) this.#run(this.follow(), ignore, ignore);
    this.#steps.turn(now);
  }

  /** The time of the current turn. */
  protected get wallMs(): number {
    return this.#wallMs;
  }

  /** Runs the steps after all earlier ones. `lost` is called if the session expires meanwhile. */
  protected submit<Result>(steps: Steps<Result>, done: (result: Result) => void, lost: () => void): void {
    this.#jobs.push(() => this.#run(steps, done, lost));
  }

  /** Brings the copy up to date. */
  protected *follow(): Steps<void> {
    const mustReload = this.#mustReload;
    this.#isOutdated = false;
    this.#mustReload = false;
    if (mustReload) yield* this.reload();
    const seen = new Map<string, number>();
    for (const folder of this.#folders) yield* this.apply(yield* this.#readChanges(folder, seen));
    this.#seen = seen;
    const old = [...seen].filter(([, createdMs]) => this.#wallMs - createdMs > CHANGES_KEPT_MS);
    yield* askAll(old.map(([path]) => ({ op: 'delete', path, version: ANY_VERSION }) as const));
  }

  /** After a session that has expired, `connected` makes the broker read everything again. */
  #run<Result>(steps: Steps<Result>, done: (result: Result) => void, lost: () => void): void {
    this.#isBusy = true;
    const finished = (result: Result): void => {
      this.#isBusy = false;
      done(result);
    };
    this.#steps.run(steps, finished, () => {
      this.#isBusy = false;
      lost();
    });
  }

  /** Puts every notification of the folder into `seen`, and returns the new ones. */
  *#readChanges(folder: string, seen: Map<string, number>): Steps<Notification[]> {
    const listed = yield* ask({ op: 'getChildren', path: folder, watch: true });
    const fresh: string[] = [];
    for (const name of isZkFailure(listed) ? [] : listed.children) {
      const path = `${folder}/${name}`;
      const createdMs = this.#seen.get(path);
      if (createdMs === undefined) fresh.push(path);
      else seen.set(path, createdMs);
    }
    const answers = yield* askAll(fresh.map((path) => ({ op: 'getData', path }) as const));
    return answers.flatMap((answer, at) => {
      if (isZkFailure(answer)) return [];
      seen.set(fresh[at]!, answer.stat.ctimeMs);
      return { folder, data: answer.data };
    });
  }
}
