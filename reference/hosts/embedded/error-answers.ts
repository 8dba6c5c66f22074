/** Answers requests with an error code that a test has chosen. */
import type { ApiName } from '../../../spec/protocol/api-keys.ts';
import type { Messages } from '../../core/protocol/codec.ts';
import type { Handler, Request, Respond } from '../../network/requests/handler.ts';
import { refusing } from '../../network/requests/refusals/refuse.ts';

/** Every API that the broker serves can fail with an error code. */
export type FailingApi = ApiName;

/** Stands in for the handler of the API. The requests have no effect. */
export const failing = (api: FailingApi, errorCode: number, handler: Handler): Handler =>
  api === 'Metadata' ? failingTopics(errorCode, handler) : refusing(api, errorCode);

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
