/**
 * Hides the credentials in the frames that cases about security send and receive: passwords, SCRAM proofs,
 * bearer tokens and token HMACs.
 */
import { type TraceNode, traceRequest, traceResponse } from '../../wire/trace.ts';
import type { TranscriptFrame } from '../client/transcript.ts';
import { bytesWithoutSecrets } from './secrets.ts';

export const apisWithCredentials: ReadonlySet<string> = new Set([
  'SaslAuthenticate',
  'AlterUserScramCredentials',
  'CreateDelegationToken',
  'RenewDelegationToken',
  'ExpireDelegationToken',
  'DescribeDelegationToken',
]);

const star = 0x2a;
/**
 * A bearer token, a SCRAM proof or signature, and the password of PLAIN. The rest of a message shows what was
 * wrong with it.
 */
const inSaslMessage = /(?<=auth=Bearer )[!-~]+|(?<=(?:^|,)[pv]=)[^,]+|(?<=^[^\0]*\0[^\0]+\0)[^\0]+$/gi;

/** Returns a copy of the frame in which credentials and known secrets are overwritten with `*`. */
export function withoutCredentials(frame: TranscriptFrame): TranscriptFrame {
  const { api, isBeforeLogin } = frame;
  const mayHave = api === undefined ? isBeforeLogin === true : apisWithCredentials.has(api);
  if (!mayHave) return { ...frame, bytes: bytesWithoutSecrets(frame.bytes) };
  const bytes = new Uint8Array(frame.bytes);
  if (api === undefined) hideInSaslMessage(bytes);
  for (const { path, offset, length, value } of fieldsOf(frame)) {
    if (!(value instanceof Uint8Array)) continue;
    const content = bytes.subarray(offset + length - value.byteLength, offset + length);
    if (path.endsWith('authBytes')) hideInSaslMessage(content);
    if (/(hmac|saltedPassword)$/.test(path)) content.fill(star);
  }
  return { ...frame, bytes: bytesWithoutSecrets(bytes) };
}

function hideInSaslMessage(message: Uint8Array): void {
  for (const { index, 0: found } of Buffer.from(message).toString('latin1').matchAll(inSaslMessage))
    message.fill(star, index, index + found.length);
}

/** Decodes the frame into a flat list of its fields with their positions; empty if it cannot be decoded. */
function fieldsOf({ api, version, direction, bytes }: TranscriptFrame): TraceNode[] {
  if (api === undefined || version === undefined || bytes.byteLength === 0) return [];
  const leaves = (nodes: readonly TraceNode[]): TraceNode[] =>
    nodes.flatMap((node) => [node, ...leaves(node.children)]);
  try {
    return leaves((direction === 'sent' ? traceRequest : traceResponse)(api, version, bytes).nodes);
  } catch {
    return [];
  }
}
