/** Answers requests with an error code that a test has chosen. */
import type { ApiName } from '../../../spec/protocol/api-keys.ts';
import type { Messages } from '../../core/protocol/codec.ts';
import type { Handler, Request, Respond } from '../../network/requests/handler.ts';
import { refusalOf, refusing } from '../../network/requests/refusals/refuse.ts';

/** The name of an API for `failRequest`. Every API that the broker serves can fail with an error code. */
export type FailingApi = ApiName;

/** Stands in for the handler of the API. The requests have no effect. */
export const failing = (api: FailingApi, errorCode: number, handler: Handler): Handler =>
  api === 'Metadata' ? failingTopics(errorCode, handler) : refusing(api, errorCode);

export type ProducedTopic = Messages['ProduceRequest']['topicData'][number];

/** Stands in for the handler of Produce. The other topics of the request are appended. */
export const failingProduceTo =
  (isMeant: (topic: ProducedTopic) => boolean, errorCode: number, handler: Handler): Handler =>
  (request: Request<Messages['ProduceRequest']>, respond: Respond, now) => {
    const { body, apiVersion } = request;
    const meant = { topicData: body.topicData.filter(isMeant) };
    const refused = refusalOf('Produce', meant, apiVersion, errorCode) as Messages['ProduceResponse'];
    const adding: Respond<Messages['ProduceResponse']> = {
      answer: (found) => respond.answer({ ...found, responses: [...found.responses, ...refused.responses] }),
      answerParts: (parts) => respond.answerParts(parts),
      nothing: () => respond.close('a Produce with acks=0 failed'),
      close: (reason) => respond.close(reason),
    };
    const topicData = body.topicData.filter((topic) => !isMeant(topic));
    handler({ ...request, body: { ...body, topicData } } as Request<never>, adding, now);
  };

/** The brokers stay in the response, so that the client can ask again. */
const failingTopics =
  (errorCode: number, handler: Handler): Handler =>
  (request: Request<Messages['MetadataRequest']>, respond: Respond, now) => {
    const changing: Respond<Messages['MetadataResponse']> = {
      answer(found) {
        const topics = found.topics.map((topic) => ({ ...topic, errorCode, partitions: [] }));
        respond.answer({ ...found, errorCode, topics });
      },
      answerParts: (parts) => respond.answerParts(parts),
      nothing: () => respond.nothing(),
      close: (reason) => respond.close(reason),
    };
    const body = { ...request.body, allowAutoTopicCreation: false };
    handler({ ...request, body } as Request<never>, changing, now);
  };
