/**
 * The requests that the real clients have sent in their applications.
 *
 * Source  spec/fixtures/client-requests.json, which tests/real-clients/features/record.ts writes.
 */
import { gunzipSync } from 'node:zlib';
import fixture from '../../../spec/fixtures/client-requests.json' with { type: 'json' };
import { decodeRequest } from '../../wire/request.ts';
import type { ClientFeature } from './client-features.ts';
import type { ClientKey } from './clients.ts';
import type { DecodedRequest } from './forms.ts';

export interface Recording {
  readonly client: ClientKey;
  /** The feature that the request belongs to. */
  readonly feature: ClientFeature;
  readonly api: string;
  readonly version: number;
  /** The request in base64, without its length. */
  readonly frame: string;
  readonly isGzipped?: boolean;
}

export type RecordedRequest = Recording & DecodedRequest;

export const recordings = fixture.requests as readonly Recording[];

export function decodeRecording(recording: Recording): RecordedRequest {
  const bytes = Buffer.from(recording.frame, 'base64');
  return { ...recording, body: decodeRequest(recording.isGzipped ? gunzipSync(bytes) : bytes).body };
}
