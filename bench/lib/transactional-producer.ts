/**
 * A producer that commits one record in each transaction, with the requests of `transaction.version` 2.
 *
 * Errors  an error code that a client does not retry throws.
 */

import { busyCoordinatorErrors } from '../../conformance/driver/retriable-errors.ts';
import { buildBatch } from '../../conformance/wire/batch.ts';
import { RawClient } from '../../conformance/wire/raw-client.ts';
import type { Tree } from '../../conformance/wire/tree.ts';

const value = new Uint8Array(100);

/** Asks until the answer has no error. */
async function succeeded(what: string, ask: () => Promise<Tree>): Promise<Tree> {
  for (;;) {
    const answer = await ask();
    if (answer.errorCode === 0) return answer;
    if (!busyCoordinatorErrors.has(answer.errorCode))
      throw new Error(`${what} answered error ${answer.errorCode}`);
  }
}

export class TransactionalProducer {
  readonly #client: RawClient;
  readonly #transactionalId: string;
  /** The last answer that named a producer id and an epoch; each commit raises the epoch. */
  #granted: Tree;

  private constructor(client: RawClient, transactionalId: string, granted: Tree) {
    this.#client = client;
    this.#transactionalId = transactionalId;
    this.#granted = granted;
  }

  static async start(bootstrap: string, transactionalId: string): Promise<TransactionalProducer> {
    const client = await RawClient.connect(bootstrap);
    await succeeded('FindCoordinator', () =>
      client.call('FindCoordinator', 3, { key: transactionalId, keyType: 1 }),
    );
    const asked = { transactionalId, transactionTimeoutMs: 60_000, producerId: -1n, producerEpoch: -1 };
    const granted = await succeeded('InitProducerId', () => client.call('InitProducerId', 4, asked));
    return new TransactionalProducer(client, transactionalId, granted);
  }

  async commitRecord(topic: string): Promise<void> {
    const transactionalId = this.#transactionalId;
    const producerId = this.#granted.producerId as bigint;
    const producerEpoch = this.#granted.producerEpoch as number;
    const records = buildBatch({
      records: [{ key: null, value, timestamp: BigInt(Date.now()) }],
      producerId,
      producerEpoch,
      baseSequence: 0,
      transactional: true,
    });
    const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }];
    await succeeded('Produce', async () => {
      const { responses } = await this.#client.call('Produce', 12, {
        transactionalId,
        acks: -1,
        timeoutMs: 30_000,
        topicData,
      });
      return ((responses as Tree[])[0]!.partitionResponses as Tree[])[0]!;
    });
    const end = { transactionalId, producerId, producerEpoch, committed: true };
    this.#granted = await succeeded('EndTxn', () => this.#client.call('EndTxn', 5, end));
  }

  close(): void {
    this.#client.close();
  }
}
