/**
 * Starts the reference as the node that a `server.properties` of Apache Kafka describes.
 *
 *     node reference-instead-of-kafka.ts …/server.properties
 *
 * Shape   the listener for other brokers is a second port of Apache Kafka. Here its connections are passed on
 *         to the first one.
 */
import { readFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { main } from '../../cli/ktck.ts';

/** Settings that options of `ktck reference` replace. */
const replaced = new Set([
  'process.roles',
  'node.id',
  'controller.quorum.voters',
  'controller.listener.names',
  'listener.security.protocol.map',
  'inter.broker.listener.name',
  'listeners',
  'advertised.listeners',
  'log.dirs',
]);

const lines = readFileSync(process.argv[2]!, 'utf8').trim().split('\n');
const properties = new Map(
  lines.map((line): [string, string] => [
    line.slice(0, line.indexOf('=')),
    line.slice(line.indexOf('=') + 1),
  ]),
);
const value = (name: string): string => properties.get(name) ?? '';
const portsOf = (name: string): string[] =>
  value(name)
    .split(',')
    .map((listener) => listener.slice(listener.lastIndexOf(':') + 1));

const [port = '', forBrokers] = portsOf('listeners');
if (forBrokers !== undefined) {
  const server = createServer((socket) => {
    const inner = connect(Number(port), '127.0.0.1');
    socket.on('error', () => inner.destroy()).on('close', () => inner.destroy());
    inner.on('error', () => socket.destroy()).on('close', () => socket.destroy());
    socket.pipe(inner).pipe(socket);
  });
  server.listen(Number(forBrokers), '127.0.0.1').unref();
}
const peerPort = portsOf('advertised.listeners')[1];
const settings = [...properties].filter(([name]) => !replaced.has(name));
await main([
  process.execPath,
  'ktck',
  'reference',
  ...['--node-id', value('node.id'), '--port', port, '--data', value('log.dirs')],
  ...value('controller.quorum.voters')
    .split(',')
    .flatMap((voter) => ['--controller', voter]),
  ...(peerPort === undefined ? [] : ['--peer-port', peerPort]),
  ...settings.flatMap(([name, text]) => ['--config', `${name}=${text}`]),
]);
