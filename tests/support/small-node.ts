/** A node for tests of the launch adapter, and commands that run it like a container. */
import type { NodeCommands } from '../../adapters/launch/launch-options.ts';

/**
 * The text of `node.cjs`. It answers ApiVersions and Metadata, writes its environment and process id to
 * `node-ID`, passes what it gets on its port `own` to a file, and panics on SIGUSR2.
 */
export const smallNode = `
const { createServer } = require('node:net');
const { appendFileSync, writeFileSync } = require('node:fs');
const { env } = process;
writeFileSync('node-' + env.KTCK_NODE_ID, JSON.stringify({ ...env, pid: process.pid }));
appendFileSync(env.KTCK_DATA_DIR + '/starts', 'x');
console.log('{"level":"info","msg":"ready"}');
const int = (value) => value.toString(16).padStart(8, '0');
const own = Number(env.KTCK_PORT_CLIENT);
const others = JSON.parse(env.KTCK_PEERS).filter(({ roles }) => roles.includes('broker')).map(({ listen }) => Number(listen.split(':')[1]));
const ports = env.SHOWN ? [Number(env.KTCK_NODES_CLIENT.split(/[:,]/)[1])] : env.ALL ? [own, Number(env.KTCK_PORT_OWN)] : others.toSpliced(env.KTCK_NODE_ID - (env.FIRST_NODE_ID ?? 1), 0, own);
// The ids of its brokers count from 0, or from FIRST_ID.
const brokers = ports.map((port, id) => int(id + Number(env.FIRST_ID ?? 0)) + '0009' + Buffer.from(env.NAMED ? 'k.invalid' : '127.0.0.1').toString('hex') + int(env.NAMED ? 9092 + id : port));
const answers = { 18: '0000' + int(1) + '000300000000', 3: int(ports.length) + brokers.join('') + int(0) };
if (env.CLUSTER) {
  // Metadata v2 has racks, the cluster id and the controller.
  answers[18] = '0000' + int(1) + '000300020002';
  answers[3] = int(ports.length) + brokers.join('ffff') + 'ffff0001' + Buffer.from(env.CLUSTER).toString('hex') + int(0) + int(0);
}
process.on('SIGUSR2', () => process.stderr.write('panic: planted', () => process.exit(2)));
const serve = (handle, port) => createServer((socket) => socket.on('error', () => {}).on('data', (bytes) => handle(bytes, socket))).listen(port, '127.0.0.1');
const respond = (request, socket) => {
  const answer = int(1) + answers[request.readInt16BE(4)];
  socket.write(Buffer.from(int(answer.length / 2) + answer, 'hex'));
};
serve(respond, own);
if (env.KTCK_PORT_OWN) serve(env.ALL ? respond : (bytes) => appendFileSync('heard', bytes), Number(env.KTCK_PORT_OWN));
`;

/**
 * Returns commands that run each node in the background. Like a container engine, they report its exit with a
 * delay.
 */
export function watchedCommands(cwd: string, program = `"${process.execPath}" node.cjs`): NodeCommands {
  const [code, pid, out] = ['code', 'pid', 'out'].map((name) => `${name}-$KTCK_NODE_ID`);
  const untilExit = `until [ -s ${code} ]; do sleep 0.2; done`;
  const run = `${program} >${out} 2>&1 & echo $! >${pid}; wait $!; echo $? >${code}`;
  return {
    cwd,
    start: `rm -f ${code} ${pid}; (${run}) & until [ -s ${pid} ]; do sleep 0.1; done`,
    stop: `kill -TERM $(cat ${pid}); ${untilExit}`,
    kill: `kill -KILL $(cat ${pid}); ${untilExit}`,
    logs: `${untilExit}; cat ${out}`,
    wait: `${untilExit}; cat ${code}`,
  };
}
