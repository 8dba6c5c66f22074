/**
 * Builds Produce and Fetch requests for the raw client, with the runner's codec.
 *
 * Shape   `produceFrame` returns a whole frame with its length; `acknowledged` sends one and reads the error
 *         code of every partition.
 * Units   values have 100 bytes, unless `valueBytes` is given.
 * Errors  a rejected batch ends the benchmark.
 */

import { buildBatch } from '../../conformance/wire/batch.ts';
import { joinBytes } from '../../conformance/wire/bytes.ts';
import type { RawClient } from '../../conformance/wire/raw-client.ts';
import { decodeResponse, encodeRequest } from '../../conformance/wire/request.ts';
import type { Tree } from '../../conformance/wire/tree.ts';

const version = 9;
const fetchVersion = 11;

/** One request that writes to the partitions 0 to `partitions`, exclusive. */
export function produceFrame(
  topic: string,
  size: { readonly partitions: number; readonly recordsEach: number; readonly valueBytes?: number },
): Uint8Array {
  const now = BigInt(Date.now());
  const value = Uint8Array.from({ length: size.valueBytes ?? 100 }, (_, at) => 97 + (at % 26));
  const records = Array.from({ length: size.recordsEach }, () => ({ key: null, value, timestamp: now }));
  const batch = buildBatch({ records });
  const partitionData = Array.from({ length: size.partitions }, (_, index) => ({ index, records: batch }));
  const body = {
    transactionalId: null,
    acks: -1,
    timeoutMs: 30_000,
    topicData: [{ name: topic, partitionData }],
  };
  return frameOf('Produce', version, body);
}

/** One request for partition 0, which does not wait for records. */
export function fetchFrame(topic: string, offset: number, maxBytes: number): Uint8Array {
  const asked = { partition: 0, currentLeaderEpoch: -1, fetchOffset: BigInt(offset), logStartOffset: -1n };
  return frameOf('Fetch', fetchVersion, {
    replicaId: -1,
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes,
    isolationLevel: 0,
    sessionId: 0,
    sessionEpoch: -1,
    topics: [{ topic, partitions: [{ ...asked, partitionMaxBytes: maxBytes }] }],
    forgottenTopicsData: [],
    rackId: '',
  });
}

function frameOf(api: string, apiVersion: number, body: Tree): Uint8Array {
  const request = encodeRequest(api, apiVersion, body, { correlationId: 1, clientId: 'bench' });
  const length = new Uint8Array(4);
  new DataView(length.buffer).setInt32(0, request.length);
  return joinBytes([length, request]);
}

/** Sends the frame once and checks that every partition accepted it. */
export async function acknowledged(client: RawClient, frame: Uint8Array): Promise<void> {
  const { body } = decodeResponse('Produce', version, await client.exchange(frame.subarray(4)));
  for (const { partitionResponses } of body.responses as Tree[]) {
    for (const { errorCode, index } of partitionResponses as Tree[]) {
      if (errorCode !== 0) throw new Error(`partition ${index} answered Produce with error ${errorCode}`);
    }
  }
}

/** Sends the frame of a Fetch once and checks that its answer has records. */
export async function fetched(client: RawClient, frame: Uint8Array): Promise<void> {
  const { body } = decodeResponse('Fetch', fetchVersion, await client.exchange(frame.subarray(4)));
  const { errorCode, records } = ((body.responses as Tree[])[0]!.partitions as Tree[])[0]!;
  if (!(records as Uint8Array | null)?.length)
    throw new Error(`a Fetch had no records, and the error ${errorCode}`);
}
