/**
 * The bytes inside of valid requests: record batches, and the subscriptions and assignments of consumers,
 * with extreme values.
 */
import { messageCodec } from '../../reference/core/protocol/codec.ts';
import { planMessage, type StructPlan } from '../../reference/core/protocol/schema.ts';
import type { Struct } from '../../reference/core/protocol/tags.ts';
import { buildBatch } from '../../reference/core/records/build-batch.ts';
import { nodeCompression } from '../../reference/hosts/node/ports/compression.ts';
import { nodeDigest } from '../../reference/hosts/node/ports/digest.ts';

const tools = { digest: nodeDigest(), compression: nodeCompression() };
const SIMULATED_WALL_MS = 1_735_689_600_000;
const EMBEDDED: Readonly<Record<string, string>> = {
  metadata: 'ConsumerProtocolSubscription',
  assignment: 'ConsumerProtocolAssignment',
};

export class ExtremeBytes {
  readonly #draw: (bound: number) => number;
  readonly #struct: (plan: StructPlan) => Struct;

  constructor(draw: (bound: number) => number, struct: (plan: StructPlan) => Struct) {
    this.#draw = draw;
    this.#struct = struct;
  }

  /** One batch; of no producer, or of one that other requests name. */
  records(): Uint8Array {
    const { producerId, producerEpoch } = this.#struct(planMessage('EndTxnRequest', 0)!);
    const producer = {
      producerId: Number.isSafeInteger(producerId) ? (producerId as number) : 0,
      producerEpoch: producerEpoch as number,
      baseSequence: this.#oneOf([0, 0, 0, 1, 2 ** 31 - 1]),
      transactional: this.#draw(2) === 0,
    };
    const timestamp = this.#oneOf([SIMULATED_WALL_MS, SIMULATED_WALL_MS, -1, 0, Number.MAX_SAFE_INTEGER]);
    const record = {
      timestamp,
      key: this.#oneOf([null, new Uint8Array(4)]),
      value: this.#oneOf([null, new Uint8Array(100)]),
    };
    const records = new Array(this.#oneOf([1, 3])).fill(record);
    return buildBatch({ records, ...(this.#draw(2) === 0 ? producer : {}) }, tools);
  }

  opaque(field: string): Uint8Array {
    const name = EMBEDDED[field];
    if (name === undefined || this.#draw(4) === 0)
      return new Uint8Array(this.#oneOf([0, 1, 4, 100_000])).fill(this.#oneOf([0, 0x7f, 0xff]));
    const version = this.#draw(4);
    const body = messageCodec(name, version)!.encode(this.#struct(planMessage(name, version)!));
    return Buffer.concat([new Uint8Array([0, version]), body]);
  }

  #oneOf<Value>(values: readonly Value[]): Value {
    return values[this.#draw(values.length)]!;
  }
}
