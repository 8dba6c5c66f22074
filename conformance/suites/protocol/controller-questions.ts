/** Sends requests to one controller, and checks the fields of its responses. */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import { type ControllerConnection, metadataTopic } from '../../testkit/cluster/controllers.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import { expectFieldsInVersion, fieldValues, type Question } from './response-fields.ts';

/** The body of a DescribeQuorum request. */
export const describeQuorumBody = {
  topics: [{ topicName: metadataTopic, partitions: [{ partitionIndex: 0 }] }],
};

/** Host and port that the leader gives for itself in DescribeQuorum. */
export async function addressOf(leader: ControllerConnection): Promise<[host: Value[], port: Value[]]> {
  const nodes = fieldValues(await leader.request('DescribeQuorum', describeQuorumBody), 'nodes') as Tree[];
  const own = { nodes: nodes.filter((node) => node?.nodeId === leader.node) };
  return [fieldValues(own, 'nodes.listeners.host'), fieldValues(own, 'nodes.listeners.port')];
}

/**
 * Sends `question.body` in the controller's newest version, checks `question.expected`, and returns the
 * response.
 */
export async function expectControllerAnswer(
  context: CaseContext,
  requirement: RequirementId,
  [controller, api]: readonly [Pick<ControllerConnection, 'request' | 'version'>, string],
  question: Question,
): Promise<Tree> {
  const via = {
    request: async (_api: string, _version: number, body: Tree) => await controller.request(api, body),
  };
  return await expectFieldsInVersion(context, requirement, [api, controller.version(api)], {
    ...question,
    via,
  });
}
