import type { Subject } from '../../conformance/driver/subject/subject.ts';
import type { DecodedRequest } from '../../conformance/testkit/emulated-clients/forms.ts';
import { decodeRequest } from '../../conformance/wire/request.ts';
import { WireError } from '../../conformance/wire/wire-error.ts';

export type TappedRequest = DecodedRequest & { readonly frame: Uint8Array };

/** Adds each request to `requests`, except those in versions that the codec lacks. */
export function tapped(subject: Subject, requests: TappedRequest[]): Subject {
  const call: Subject['call'] = async (operation, args) => {
    const frame =
      operation === 'wire.send' && Uint8Array.fromBase64((args as { bytes: string }).bytes).subarray(4);
    try {
      if (frame) requests.push({ ...decodeRequest(frame), frame });
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
    }
    return await subject.call(operation, args);
  };
  return { ...subject, call };
}
