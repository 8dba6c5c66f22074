/**
 * Recognises a running broker as a release of Apache Kafka.
 *
 * Shape   the advertised versions name the release. They do not show that the broker has its code, because
 *         the reference and its ports advertise the same ones. The description of a setting shows that.
 * Errors  a broker that refuses DescribeConfigs, or gives no readable response, is not recognised.
 * Source  kafka@4.3.1:server-common/src/main/java/org/apache/kafka/server/config/ServerConfigs.java#NUM_IO_THREADS_DOC
 */
import { decodeResponse } from '../../wire/request.ts';
import type { Tree } from '../../wire/tree.ts';
import { releaseAdvertising, statedRelease } from './apache-release.ts';
import { askOnce, type Session } from './session.ts';

export interface Recognition {
  readonly release?: string;
  /** The request got no readable response, so it may have ended an unfinished broker. */
  readonly isUnanswered?: true;
}

const brokerResource = 4;
const firstVersionWithDocumentation = 3;

/** A setting, and the words with which its description ends in every recorded release. */
const fingerprint = { name: 'num.io.threads', ending: 'which may include disk I/O' };

/** These need not be asked, and a further request would change the events of a seeded simulation. */
const referenceAddress = /^(builtin:|reference-process)/;

/**
 * Finds the release of Apache Kafka whose versions and code the broker has. It sends a request only if the
 * versions are those of a release, and nothing is stated about the origin of the subject.
 */
export async function recognise(session: Session): Promise<Recognition> {
  const { subject, advertised } = session;
  const isStated = subject.knownAs !== undefined || statedRelease(subject) !== undefined;
  const release = releaseAdvertising(advertised);
  if (isStated || release === undefined || referenceAddress.test(subject.address)) return {};

  const documentation = await documentationAt(session).catch(() => undefined);
  if (documentation === undefined) return { isUnanswered: true };
  return documentation.endsWith(fingerprint.ending) ? { release } : {};
}

/** Returns the first broker's description of the setting, which may be empty, or else `undefined`. */
async function documentationAt({ subject, nodes, deadlines, common }: Session): Promise<string | undefined> {
  const version = common('DescribeConfigs')?.max ?? 0;
  if (version < firstVersionWithDocumentation) return '';

  const { id } = nodes[0]!;
  const configurationKeys = [fingerprint.name];
  const resources = [{ resourceType: brokerResource, resourceName: String(id), configurationKeys }];
  const request = ['DescribeConfigs', version, { resources, includeDocumentation: true }] as const;
  const reply = await askOnce(subject, id, deadlines.probeMs, request);
  if (typeof reply === 'string') return undefined;

  const [result] = decodeResponse('DescribeConfigs', version, reply).body.results as readonly Tree[];
  const [config] = (result?.configs ?? []) as readonly Tree[];
  return String(config?.documentation ?? '');
}
