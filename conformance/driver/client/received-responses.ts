/**
 * Decodes the responses that a connection has received, and passes them to the checks that apply in all
 * cases.
 *
 * Errors  a response that cannot be used ends the case.
 */

import { type DecodedFrame, decodeResponse, writtenVersion } from '../../wire/request.ts';
import { unexpected } from '../endings.ts';
import { fittingHeaderText, unreadText } from '../responses/framing.ts';
import { refuseHiddenAddresses } from '../responses/hidden-addresses.ts';
import { responsesOf } from '../responses/response-checks.ts';
import { keepSecret } from '../security/secrets.ts';
import type { Session } from '../subject/session.ts';
import type { Reply } from './client.ts';
import { asList } from './destinations.ts';
import { correlationIdOf, type Waiting } from './frame-channel.ts';
import type { Transcript, TranscriptFrame } from './transcript.ts';

/**
 * Decodes the response to a request, and keeps its secrets out of the report. A wrong correlation id or an
 * unreadable frame ends the case.
 */
export function decodedResponse(waiting: Waiting, frame: Uint8Array): DecodedFrame {
  const { api, version, correlationId } = waiting;
  const found = correlationIdOf(frame);
  if (found !== correlationId) {
    unexpected(
      'wrong-correlation',
      `${api} v${version} waited for correlation id ${correlationId} and got ${found}`,
    );
  }

  const decoded = decodeOrEndCase(waiting, frame);
  if (api.endsWith('DelegationToken'))
    for (const { hmac } of [decoded.body, ...asList(decoded.body.tokens)])
      if (hmac instanceof Uint8Array) keepSecret(hmac);
  return decoded;
}

/**
 * Passes a decoded response to the checks that apply in all cases, and returns it as a reply. A header of the
 * wrong version or an address behind the proxy ends the case.
 */
export function checkedReply(
  { hiddenBrokers }: Session,
  transcript: Transcript,
  waiting: Waiting,
  received: TranscriptFrame,
  { header, body, end }: DecodedFrame,
): Reply {
  const { api, version } = waiting;
  const frame = received.bytes;
  const trailingBytes = frame.byteLength - end;
  // A single byte could also be a tagged-field count too many at the end, which most clients ignore.
  if (trailingBytes > 1 && api !== 'ApiVersions' && fittingHeaderText(api, version, frame))
    endAsUndecodable(waiting, frame, `it has ${unreadText(trailingBytes)}`);
  if (hiddenBrokers) refuseHiddenAddresses(`${api} v${version}`, body, hiddenBrokers);

  responsesOf(transcript)?.received(waiting, received, body, trailingBytes);
  return { kind: 'answer', header, body, frame, trailingBytes };
}

function decodeOrEndCase(waiting: Waiting, frame: Uint8Array): DecodedFrame {
  try {
    return decodeResponse(waiting.api, writtenVersion(waiting, frame), frame);
  } catch (error) {
    return endAsUndecodable(waiting, frame, error instanceof Error ? error.message : String(error));
  }
}

function endAsUndecodable({ api, version }: Waiting, frame: Uint8Array, why: string): never {
  const header = fittingHeaderText(api, version, frame);
  return unexpected('undecodable', `the response to ${api} v${version} cannot be read: ${why}${header}`);
}
