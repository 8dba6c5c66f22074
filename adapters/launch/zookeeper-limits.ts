/**
 * Keeps a node from being blamed for a feature that the built-in ZooKeeper lacks.
 *
 * Shape   the server adds the feature to a file before it refuses the request, so the file is there before a
 *         node can fail because of it. From then on each operation of the subject throws, and no exit counts.
 * Errors  `SubjectUnavailable` in place of the start of a cluster, `AdapterError` in place of other answers.
 */
import { existsSync, mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { AdapterError } from '../../conformance/driver/library/subject.ts';
import { type Subject, SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { LACKED_FEATURES_VARIABLE } from '../../reference/hosts/node/launch/lacked-features.ts';
import type { LaunchOptions } from './launch-options.ts';

/** Opens a subject with `open`, whose options tell ZooKeeper where it reports the features that it lacks. */
export async function openWithinZooKeeperLimits(
  options: LaunchOptions,
  workDirectory: string,
  open: (options: LaunchOptions) => Promise<Subject>,
): Promise<Subject> {
  if (options.zookeeper === undefined || !('launch' in options.zookeeper)) return await open(options);

  const file = join(mkdtempSync(join(workDirectory, 'zookeeper-')), 'lacked-features');
  const { launch } = options.zookeeper;
  const zookeeper = { launch: { ...launch, env: { ...launch.env, [LACKED_FEATURES_VARIABLE]: file } } };
  const subject = await open({ ...options, zookeeper }).catch((error: unknown) => {
    throw existsSync(file) ? new SubjectUnavailable(limitIn(file)) : error;
  });
  if (!existsSync(file)) return withinLimits(subject, file);

  await subject.stop();
  throw new SubjectUnavailable(limitIn(file));
}

/** Says which features the file lists, and what the user can do. */
function limitIn(file: string): string {
  const features = new Set(readFileSync(file, 'utf8').trim().split('\n'));
  return `A node needs ${[...features].join(' and ')}, which the built-in ZooKeeper of ktck does not support. This is no bug of your broker. Start Apache ZooKeeper under the key "zookeeper" of the subject file.`;
}

function withinLimits(subject: Subject, file: string): Subject {
  const { exits, openAnother } = subject;
  const call: Subject['call'] = (operation, args) =>
    subject.call(operation, args).finally(() => {
      if (operation === 'cluster.stop' || !existsSync(file)) return;
      throw operation === 'cluster.start'
        ? new SubjectUnavailable(limitIn(file))
        : new AdapterError(limitIn(file));
    });

  return {
    ...subject,
    call,
    ...(exits && { exits: { ...exits, take: () => exits.take().filter(() => !existsSync(file)) } }),
    ...(openAnother && { openAnother: async () => withinLimits(await openAnother(), file) }),
  };
}
