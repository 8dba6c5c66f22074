/**
 * The delegation tokens in ZooKeeper, kept in the metadata of a broker.
 *
 * Shape   an actor that reads all tokens at its start, and then those that notifications name. A change is
 *         written with the version that was read, and decided again if another broker was quicker.
 * Errors  a malformed token is ignored; UNKNOWN_SERVER_ERROR if a write to ZooKeeper fails.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/DelegationTokenManagerZk.scala#startup
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { tokenRecord, tokenRemoval } from '../../cluster/metadata/credentials.ts';
import type { MutableImage } from '../../cluster/metadata/image.ts';
import { keepRecord, removeRecord } from '../../cluster/metadata/kept-records.ts';
import { listTokens, readTokens, writeToken } from '../../cluster/zk-controller/credential-znodes.ts';
import type { Steps } from '../../cluster/zk-controller/steps.ts';
import type { DecideOnTokens, TokenChanges } from '../../security/authentication/stored/token-changes.ts';
import { TokenIndex } from '../../security/authentication/stored/token-index.ts';
import type { ZkConnection } from '../../zookeeper/api/zookeeper.ts';
import { TOKEN_CHANGES_PATH, TOKENS_PATH } from '../../zookeeper/znodes/credentials.ts';
import { readText } from '../../zookeeper/znodes/json.ts';
import { type Notification, NotifiedStore } from './notified-store.ts';
import { createPersistent } from './persistent-znodes.ts';

const NOT_WRITTEN = { errorCode: errorCodes.UNKNOWN_SERVER_ERROR };
const MOST_ATTEMPTS = 10;

export class StoredTokens extends NotifiedStore implements TokenChanges {
  readonly name = 'stored-tokens';
  readonly #image: MutableImage;
  readonly #index = new TokenIndex();
  /** The versions of the znodes, by the id of the token. */
  readonly #versions = new Map<string, number>();

  constructor(zookeeper: ZkConnection, image: MutableImage) {
    super(zookeeper, [TOKEN_CHANGES_PATH], false);
    this.#image = image;
  }

  change(decide: DecideOnTokens, reply: (answer: object) => void): void {
    this.submit(this.#change(decide), reply, () => reply(NOT_WRITTEN));
  }

  *#change(decide: DecideOnTokens): Steps<object> {
    yield* this.follow(); // Another broker may have created the token a moment ago.
    for (let attempt = 0; attempt < MOST_ATTEMPTS; attempt++) {
      const { answer, stored, removed = [] } = decide(this.#index, this.wallMs);
      const changed = stored === undefined ? removed : [...removed, stored.tokenId];
      let isWritten = true;
      for (const tokenId of changed) {
        const token = tokenId === stored?.tokenId ? stored : undefined;
        const failed = yield* writeToken(tokenId, token, this.#versions.get(tokenId));
        // A token that is gone needs no removal, and a new one exists only if the answer to this write was
        // lost.
        isWritten &&= failed === undefined || failed === (token === undefined ? 'no-node' : 'node-exists');
      }
      yield* this.#read(changed);
      if (isWritten) return answer;
    }
    return NOT_WRITTEN;
  }

  protected *reload(): Steps<void> {
    for (const path of [TOKENS_PATH, TOKEN_CHANGES_PATH]) yield* createPersistent(path);
    yield* this.#read([...this.#versions.keys(), ...(yield* listTokens())]);
  }

  protected *apply(notifications: readonly Notification[]): Steps<void> {
    yield* this.#read(notifications.flatMap(({ data }) => readText(data) ?? []));
  }

  *#read(ids: readonly string[]): Steps<void> {
    const znodes = yield* readTokens([...new Set(ids)]);
    for (const tokenId of ids.filter((id) => !znodes.has(id))) {
      removeRecord(this.#image.kept, tokenRemoval(tokenId));
      this.#index.delete(tokenId);
      this.#versions.delete(tokenId);
    }
    for (const [tokenId, { token, version }] of znodes) {
      keepRecord(this.#image.kept, tokenRecord(token));
      this.#index.set(token);
      this.#versions.set(tokenId, version);
    }
  }
}
