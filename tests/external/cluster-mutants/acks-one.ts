/** A plug-in for the example cluster that turns acks=−1 into acks=1, so that records are acknowledged before they are replicated. */
import { join } from 'node:path';
import { adapterOfFile } from '../../../cli/subjects/file-adapter.ts';
import type { Subject } from '../../../conformance/driver/subject/operations.ts';
import { fromBase64, toBase64 } from '../../../conformance/driver/subject/perform.ts';
import { defineAdapter } from '../../../conformance/driver/subject/plug-in.ts';
import { framed } from '../../../conformance/driver/subject/session.ts';
import { decodeRequest, encodeRequest } from '../../../conformance/wire/request.ts';

const address = `file:${join(import.meta.dirname, '../../../examples/cluster/ktck.subject.yaml')}`;
const lengthBytes = 4;

function withAcksOne(bytes: string): string {
  const { api, version, header, body } = decodeRequest(fromBase64(bytes).subarray(lengthBytes));
  if (api !== 'Produce' || body.acks !== -1) return bytes;
  const same = { correlationId: header.correlationId as number, clientId: header.clientId as string | null };
  return toBase64(framed(encodeRequest(api, version, { ...body, acks: 1 }, same)));
}

export default defineAdapter({
  scheme: 'acks-one',
  open: async (_, options) => {
    const subject = await adapterOfFile(address).open(address, options);
    const call: Subject['call'] = async (operation, args) =>
      await subject.call(operation, 'bytes' in args ? { ...args, bytes: withAcksOne(args.bytes) } : args);
    return { ...subject, call };
  },
});
