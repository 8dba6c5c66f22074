/**
 * What stops a migration: ACLs that the controller would not enforce, and
 * settings that no metadata record can hold.
 *
 * Source  OURS: Apache Kafka copies them. The paths are those of
 *         kafka@3.9:core/src/main/scala/kafka/zk/ZkData.scala
 */
import { isZkFailure } from '../../zookeeper/api/zookeeper.ts';
import { decodeConfig } from '../../zookeeper/znodes/config.ts';
import { checkSettings } from '../controller/record-bounds.ts';
import { askAll, type Steps } from '../zk-controller/steps.ts';
import { namesIn } from './read-cluster.ts';

/** Each has a znode for each type of resource. */
const ACL_PLACES = ['/kafka-acl', '/kafka-acl-extended/prefixed'] as const;

function* firstIn(places: readonly string[]): Steps<string | undefined> {
  for (const place of places) {
    const [name] = yield* namesIn(place);
    if (name !== undefined) return `${place}/${name}`;
  }
  return undefined;
}

/** The first znode with ACLs. */
export function* findAcl(): Steps<string | undefined> {
  const places: string[] = [];
  for (const place of ACL_PLACES) places.push(...(yield* namesIn(place)).map((type) => `${place}/${type}`));
  return yield* firstIn(places);
}

/** Why the settings of a topic or broker cannot be copied. */
export function* findOversizedSetting(): Steps<string | undefined> {
  for (const place of ['/config/topics', '/config/brokers']) {
    const paths = (yield* namesIn(place)).map((name) => `${place}/${name}`);
    const answers = yield* askAll(paths.map((path) => ({ op: 'getData', path }) as const));
    for (const [at, answer] of answers.entries()) {
      const error = checkSettings((isZkFailure(answer) ? undefined : decodeConfig(answer.data)) ?? new Map());
      if (error !== undefined)
        return `${paths[at]} cannot be migrated. ${error.errorMessage} Shorten or delete it`;
    }
  }
  return undefined;
}
