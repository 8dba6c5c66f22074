/**
 * One request of the host to one of its nodes, on a connection of its own.
 *
 * Units   milliseconds.
 * Errors  `undefined` if the node refuses or closes the connection, or is silent.
 */
import { connect } from 'node:net';
import { apiKeys } from '../../../../spec/protocol/api-keys.ts';
import { codec, type Draft, type Messages } from '../../../core/protocol/codec.ts';
import { decodeResponseHeader, encodeRequest } from '../../../core/protocol/headers.ts';
import type { PeerApi } from '../../../network/channels/channel.ts';

const LENGTH_BYTES = 4;
const SILENCE_MS = 10_000;

export function askNode<Name extends PeerApi>(
  { host, port }: { readonly host: string; readonly port: number },
  api: Name,
  version: number,
  body: Draft<Messages[`${Name}Request`]>,
): Promise<Messages[`${Name}Response`] | undefined> {
  const request = encodeRequest(api, version, { correlationId: 1, clientId: 'kafka-tck-host' }, body);
  const decoded = (frame: Uint8Array): Messages[`${Name}Response`] => {
    const { end } = decodeResponseHeader(apiKeys[api], version, frame);
    return codec(`${api}Response`, version).decode(frame, end).value;
  };
  return new Promise((answered) => {
    let bytes = Buffer.alloc(0);
    const isWhole = (): boolean =>
      bytes.length >= LENGTH_BYTES && bytes.length >= LENGTH_BYTES + bytes.readInt32BE(0);
    const socket = connect({ host, port, timeout: SILENCE_MS }, () => socket.write(request));
    socket.on('data', (part: Buffer) => {
      bytes = Buffer.concat([bytes, part]);
      if (isWhole()) socket.destroy();
    });
    socket.on('timeout', () => socket.destroy()).on('error', () => undefined);
    socket.on('close', () => answered(isWhole() ? decoded(bytes.subarray(LENGTH_BYTES)) : undefined));
  });
}
