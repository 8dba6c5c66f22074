/**
 * The delegation tokens in ZooKeeper, kept in the metadata of a broker.
 *
 * Shape   an actor that reads all tokens at its start, and again after each notification in `/delegation_token/token_changes`.
 * Units   a notification is kept for 15 minutes.
 * Errors  a malformed token counts as none.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/DelegationTokenManagerZk.scala#startup
 */
import { tokenRecord, tokenRemoval } from '../../cluster/metadata/credentials.ts';
import type { MutableImage } from '../../cluster/metadata/image.ts';
import { keepRecord, keptOfType, removeRecord } from '../../cluster/metadata/kept-records.ts';
import { readTokens } from '../../cluster/zk-controller/credential-znodes.ts';
import { ask, askAll, StepRunner, type Steps } from '../../cluster/zk-controller/steps.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import type { MonotonicMs } from '../../core/base/ids.ts';
import type { DelegationToken } from '../../security/authentication/mechanisms/mechanism.ts';
import {
  ANY_VERSION,
  isZkFailure,
  type ZkConnection,
  type ZkEvent,
  type ZkSessionListener,
} from '../../zookeeper/api/zookeeper.ts';
import { TOKEN_CHANGES_PATH, TOKENS_PATH } from '../../zookeeper/znodes/credentials.ts';
import { createPersistent } from './persistent-znodes.ts';

const CHANGES_KEPT_MS = 15 * 60_000;

export class StoredTokens implements Actor, ZkSessionListener {
  readonly name = 'stored-tokens';
  readonly #image: MutableImage;
  readonly #steps: StepRunner;
  /** When this broker has first seen each notification. */
  #changes = new Map<string, number>();
  #hasParents = false;
  #isOutdated = true;
  #isReading = false;

  constructor(zookeeper: ZkConnection, image: MutableImage) {
    this.#image = image;
    this.#steps = new StepRunner(zookeeper);
    zookeeper.listen(this);
  }

  connected(): void {
    this.#isOutdated = true;
  }

  disconnected(): void {}

  expired(): void {}

  watched({ path }: ZkEvent): void {
    if (path === TOKEN_CHANGES_PATH) this.#isOutdated = true;
  }

  hasMail(): boolean {
    return this.#steps.hasMail() || (this.#isOutdated && !this.#isReading);
  }

  nextDeadline(): MonotonicMs | undefined {
    return undefined;
  }

  turn(now: Now): void {
    if (this.#isOutdated && !this.#isReading) {
      this.#isOutdated = false;
      this.#isReading = true;
      const done = (tokens: readonly DelegationToken[]): void => {
        this.#isReading = false;
        this.#replace(tokens);
      };
      this.#steps.run(this.#read(now), done, () => {
        this.#isReading = false;
        this.#isOutdated = true;
      });
    }
    this.#steps.turn(now);
  }

  *#read({ monotonicMs }: Now): Steps<DelegationToken[]> {
    if (!this.#hasParents)
      for (const path of [TOKENS_PATH, TOKEN_CHANGES_PATH]) yield* createPersistent(path);
    this.#hasParents = true;
    const listed = yield* ask({ op: 'getChildren', path: TOKEN_CHANGES_PATH, watch: true });
    const names = isZkFailure(listed) ? [] : listed.children;
    this.#changes = new Map(names.map((name) => [name, this.#changes.get(name) ?? monotonicMs]));
    const old = names.filter((name) => monotonicMs - this.#changes.get(name)! > CHANGES_KEPT_MS);
    yield* askAll(
      old.map(
        (name) => ({ op: 'delete', path: `${TOKEN_CHANGES_PATH}/${name}`, version: ANY_VERSION }) as const,
      ),
    );
    return yield* readTokens();
  }

  #replace(tokens: readonly DelegationToken[]): void {
    const { kept } = this.#image;
    for (const { tokenId } of [...keptOfType(kept, 'DelegationTokenRecord')])
      removeRecord(kept, tokenRemoval(tokenId));
    for (const token of tokens) keepRecord(kept, tokenRecord(token));
  }
}
