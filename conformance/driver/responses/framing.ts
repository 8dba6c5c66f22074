/**
 * Recognizes a response with the wrong version of the header: it does not fit its frame, and would with the
 * other one.
 *
 * Source  KIP-482: header v1 has tagged fields after the correlation id, and v0 has none.
 */
import { decodeMessage } from '../../wire/codec.ts';
import { headerVersion } from '../../wire/request.ts';
import { WireError } from '../../wire/wire-error.ts';

/**
 * Returns a clause that says that the frame would fit with the other header version; empty if it would not.
 */
export function fittingHeaderText(api: string, version: number, frame: Uint8Array): string {
  try {
    const own = headerVersion(api, 'Response', version);
    const { end: start } = decodeMessage('ResponseHeader', 1 - own, frame);
    if (decodeMessage(`${api}Response`, version, frame, { start }).end < frame.byteLength) return '';
    return `; it would fit with response header v${1 - own}, but this version has header v${own}`;
  } catch (error) {
    if (error instanceof WireError) return '';
    throw error;
  }
}

export const unreadText = (count: number): string =>
  `${count} ${count === 1 ? 'byte' : 'bytes'} after the last field`;
