/** UpdateMetadata: what clients of this broker see from now on. Errors: 77 and 11. */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import type { ControlContext } from './control-context.ts';

export function updateMetadataHandler({
  fence,
  cache,
  changed,
  queue,
}: ControlContext): ApiHandler<'UpdateMetadata'> {
  return ({ body }, respond, received) =>
    queue.run((now) => {
      const errorCode = fence.check(body);
      if (errorCode === errorCodes.NONE) changed(cache.update(body), now);
      respond.answer({ errorCode });
    }, received);
}
