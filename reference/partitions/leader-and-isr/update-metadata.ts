/**
 * UpdateMetadata: updates the metadata that this broker serves. It is fenced with STALE_BROKER_EPOCH and
 * STALE_CONTROLLER_EPOCH.
 */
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
