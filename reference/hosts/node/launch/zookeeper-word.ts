/**
 * Asks a ZooKeeper server on this machine one of its four-letter words, such as `dump`. Without an answer the
 * text is empty.
 */
import { connect } from 'node:net';

export function askWord(address: string, word: string): Promise<string> {
  const [host, port] = address.split(/[:/]/);
  return new Promise((answered) => {
    let text = '';
    const socket = connect({ host: host!, port: Number(port) }, () => socket.write(word));
    socket.setEncoding('latin1');
    socket.on('data', (part: string) => {
      text += part;
    });
    socket.on('error', () => undefined);
    socket.on('close', () => answered(text));
  });
}
