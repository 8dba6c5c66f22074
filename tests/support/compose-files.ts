/** Compose files with the brokers that `ktck init compose` must find. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { composeStarter } from '../../cli/init/compose-starter.ts';
import { parseSubjectFile } from '../../cli/subjects/subject-file.ts';

interface ComposeExample {
  readonly title: string;
  readonly services: string;
  readonly named?: readonly string[];
  /** Matches the result of `outcomeOf`. */
  readonly expected: RegExp;
  /** Only the real Compose resolves the file. */
  readonly needsCompose?: boolean;
}

const two = (line: (n: number) => string): string => [1, 2].map(line).join('\n');
const plain = two((n) => `k${n}: { image: k, ports: ['1909${n}:9092'] }`);
const both = /^k1=(127.0.0.1|localhost):19091 k2=\1:19092;/;
const clusters = two((n) => `k${n}: { image: k, ports: ['1909${n}:9092'], environment: [CLUSTER_ID=c${n}] }`);
const proxy = "proxy: { image: p, ports: ['19091:19091', '19092:19092'], depends_on: [k1] }";
const ui =
  "ui: { image: ui, ports: ['8080:8080'], environment: [KAFKA_CLUSTERS_0_BOOTSTRAPSERVERS=k1:9092] }";
const behindProxy = `${two((n) => `k${n}: { image: k }`)}\n${proxy}`;

export const composeExamples: readonly ComposeExample[] = [
  {
    title: 'variables in ports',
    services: `${two((n) => `k${n}: { image: k, ports: ['\${P${n}:-1909${n}}:9092'] }`)}\nui: { image: ui, ports: ['8080:8080'] }`,
    expected: both,
    needsCompose: true,
  },
  {
    title: 'builds that differ in their arguments',
    services: two((n) => `k${n}: { build: { context: ., args: [ID=${n}] }, ports: ['1909${n}:9092'] }`),
    expected: both,
  },
  {
    title: 'one service that builds the image of all',
    services: plain.replace('{', '{ build: .,'),
    expected: both,
  },
  { title: 'Prometheus', services: `${plain}\np: { image: p, ports: ['9090:9090'] }`, expected: both },
  {
    title: 'a listener for containers, and one for the host',
    services: two(
      (n) =>
        `k${n}: { image: k, ports: ['2909${n}:9092', '1909${n}:1909${n}'], environment: { KAFKA_ADVERTISED_LISTENERS: 'A://k${n}:9092,B://localhost:1909${n}' } }`,
    ),
    expected: both,
  },
  {
    title: 'one port on several addresses',
    services: two((n) => `k${n}: { image: k, ports: ['127.0.0.${n}:9092:9092'] }`),
    expected: /^k1=127.0.0.1:9092 k2=127.0.0.2:9092;/,
  },
  {
    title: 'an advertised proxy',
    services: `${two((n) => `k${n}: { image: k, command: --advertise localhost:1909${n} }`)}\n${proxy}`,
    expected: both,
  },
  { title: 'an unknown proxy', services: behindProxy, expected: /proxy publishes the ports .*--services/ },
  {
    title: 'named addresses of a proxy',
    services: behindProxy,
    named: ['k1=127.0.0.1:19091', 'k2=127.0.0.1:19092'],
    expected: /19092; create k1 k2 proxy$/,
  },
  { title: 'two clusters', services: clusters, expected: /--services k1\n +--services k2$/ },
  {
    title: 'one of two clusters',
    services: clusters,
    named: ['k2'],
    expected: /^k2=127.0.0.1:19092; create k2$/,
  },
  {
    title: 'a profile',
    services: plain.replaceAll('{', '{ profiles: [a],'),
    named: ['k1', 'k2'],
    expected: both,
    needsCompose: true,
  },
  {
    title: 'brokers that advertise their service names, and a store with published ports',
    services: `${two((n) => `k${n}: { image: k, command: [sh, -c, 'start --override advertised.listeners=A://k${n}:9092 --override s3=http://s3:9000'] }`)}
s3: { image: s3, ports: ['9000:9000'] }
etcd: { image: etcd, command: '--advertise-client-urls http://etcd:2379' }`,
    expected: /^k1=k1:9092 k2=k2:9092; create k1 k2 (s3 etcd|etcd s3)$/,
  },
  {
    title: 'an advertised host without a port',
    services:
      'agent: { image: a, command: -advertiseHostnameStrategy custom -advertiseHostnameCustom agent }',
    expected: /^agent=agent:9092;/,
  },
  ...[
    'KAFKA_CFG_ADVERTISED_LISTENERS=PLAINTEXT://:9092',
    'KAFKA_LISTENERS=PLAINTEXT://:9092',
    'KAFKA_CFG_PROCESS_ROLES=broker',
  ].map((setting) => ({
    title: `brokers with ${setting}, and a web interface`,
    services: `${two((n) => `k${n}: { image: k, ports: ['9092'], environment: ['${setting}'] }`)}\n${ui}`,
    expected: /^k1=k1:9092 k2=k2:9092;/,
  })),
  {
    title: 'a listener without a host in a container with a host name',
    services: "k1: { image: k, hostname: h, environment: ['KAFKA_ADVERTISED_LISTENERS=A://:29092'] }",
    expected: /^k1=h:29092;/,
  },
  {
    title: 'brokers without settings and ports, and a web interface',
    services: `${two((n) => `k${n}: { image: k }`)}\n${ui}`,
    expected: /no service seems to be a broker.*--services/,
  },
  {
    title: 'only a controller, and a web interface',
    services:
      "c: { image: k, environment: [KAFKA_PROCESS_ROLES=controller] }\nui: { image: ui, ports: ['80:80'] }",
    expected: /no service seems to be a broker/,
  },
  {
    title: 'brokers whose ZooKeeper is in another file',
    services: plain.replaceAll('{', "{ environment: ['KAFKA_ZOOKEEPER_CONNECT=zookeeper:2181/kafka'],"),
    expected: /k1 connects to zookeeper, which is no service.*Name all Compose files/,
  },
  {
    title: 'a link to ZooKeeper',
    services: `${plain.replaceAll('{', "{ environment: [KAFKA_ZOOKEEPER_CONNECT=zk], links: ['z:zk'],")}\nz: { image: z }`,
    expected: both,
  },
  { title: 'a wrong name', services: plain, named: ['k3'], expected: /no service "k3".* has k1, k2/ },
];

/** The advertised addresses of the brokers and the services that are created, or the refusal. */
export function outcomeOf(
  { services, named }: ComposeExample,
  folder: string,
  write: (path: string, text: string) => void = writeFileSync,
): string {
  const path = join(folder, 'example.yaml');
  write(path, `services:\n${services.replace(/^/gm, '  ')}`);
  try {
    const { subjectFile, script } = composeStarter([path], named);
    const brokers = parseSubjectFile(path, subjectFile).topology!.members!.brokers!;
    return `${brokers.map(({ name, address, advertised = address }) => `${name}=${advertised}`).join(' ')}; ${/create( \w+)+/.exec(script)![0]}`;
  } catch (error) {
    return (error as Error).message;
  }
}
