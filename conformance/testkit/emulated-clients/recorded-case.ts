/**
 * Makes the case that replays the requests which real clients have sent for one feature. Of requests with the
 * same version and the same kinds of values (forms.ts), it sends only the first.
 */
import { type CaseDefinition, defineCase } from '../../case.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { zeroTopicId } from '../../driver/topics/topics.ts';
import { connect } from './api-versions.ts';
import { expectUnbroken } from './client-feature-case.ts';
import { type ClientFeature, featureCases } from './client-features.ts';
import { type ClientApi, knownClients } from './clients.ts';
import { Broken, Emulator } from './emulator.ts';
import { features } from './features.ts';
import { formsOf, withNewForms } from './forms.ts';
import { createTopic } from './preparation.ts';
import { decodeRecording, type RecordedRequest, type Recording, recordings } from './recorded.ts';
import { needsTransactionsV2, partitionsIn, Replay } from './replay.ts';
import { findTopic, type Topic } from './topics.ts';
import { hasTransactionsV2 } from './transactions.ts';

const nameOf = ({ api, version }: Recording): string => `${api} v${version}`;

const inapplicable = (reason: string): CaseEnded => new CaseEnded({ kind: 'inapplicable', reason });

/** Whether a client could send the request for this topic. */
const fits = (request: RecordedRequest, { partitions, topicId }: Topic): boolean =>
  partitionsIn(request.body).every((partition) => partitions.includes(partition)) &&
  (topicId !== zeroTopicId || !formsOf(request).some((form) => form.endsWith('topicId=set')));

function withSender({ client }: Recording, error: unknown): unknown {
  if (!(error instanceof Broken) || error.facts.lacks) return error;
  const { name } = knownClients.find(({ key }) => key === client)!;
  return new Broken(
    `${error.message} (the request was recorded from ${name})`,
    error.requirement,
    error.facts,
  );
}

/** Returns the APIs that every known client needs for this feature. */
function apisOf(feature: ClientFeature): ClientApi[] {
  const [first = [], ...others] = knownClients.map(features[feature].apis);
  return first.filter((api) => others.every((apis) => apis.includes(api)));
}

export function recordedCase(feature: ClientFeature): CaseDefinition {
  const { caseId, requirement } = featureCases[feature];
  const own = recordings.filter((each) => each.feature === feature);
  return defineCase({
    id: caseId.replace('known-clients', 'recorded-requests'),
    why: 'Real clients send versions, values and compressed frames that a written case would not think of.',
    checks: [requirement],
    axes: { request: [...new Set(own.map(nameOf))] },

    async run(context) {
      const { client, axis, topicName } = context;
      const requests = withNewForms(own.filter((each) => nameOf(each) === axis.request).map(decodeRecording));
      const { api, version } = requests[0]!;
      const { min = 0, max = -1 } = client.versions(api) ?? {};
      if (version < min || version > max) throw inapplicable(`the subject does not offer ${axis.request}`);
      for (const needed of apisOf(feature)) client.version(needed);
      const emulator = new Emulator(knownClients[0]!, client);
      await expectUnbroken(context, requirement, async () => {
        if (needsTransactionsV2(requests[0]!) && !hasTransactionsV2(await connect(emulator)))
          throw inapplicable('the subject does not have transaction.version 2');
        await createTopic(client, topicName(), 3);
        const topic = await findTopic(emulator, 'consume', topicName());
        const fitting = requests.filter((request) => fits(request, topic));
        if (fitting.length === 0)
          context.untestable('the requests need a topic with an id, and three partitions on one broker');
        if (fitting.length < requests.length)
          context.noteGap('not-offered', 'the requests that need three partitions on one broker', []);
        for (const [number, request] of fitting.entries()) {
          const replay = new Replay(emulator, topic, request, topicName(String(number)));
          await replay.run().catch((error: unknown) => {
            throw replay.isSent ? withSender(request, error) : error;
          });
        }
      });
    },
  });
}
