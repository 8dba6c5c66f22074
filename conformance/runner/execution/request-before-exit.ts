/**
 * Finds the last request of a case before a node has ended by itself, so that the report can name it. It is a
 * hint, but no proof: a timer or another case may have ended the node. Times are milliseconds since the case
 * began.
 */
import type { TranscriptFrame } from '../../driver/client/transcript.ts';
import { changesNothing } from '../../judging/diagnosis/dependence.ts';
import { exchangeOf } from '../../judging/diagnosis/exchanges.ts';
import type { MarkedEvent } from '../../judging/timeline/account.ts';

/**
 * Returns the event of the request that most likely concerns the exit, if there is one. A *change* is a
 * request that alters the cluster, such as Produce. Among the requests without a result since the last
 * completed change, it takes the first change, or else the first request. If there is none, it is the last
 * completed change, unless `exitMs` is infinite because that time is unknown.
 */
export function requestBeforeExit(frames: readonly TranscriptFrame[], exitMs: number): MarkedEvent[] {
  const responses = new Map(
    frames
      .filter(({ what, answers }) => what === 'frame' && answers !== undefined)
      .map((each) => [each.answers, each]),
  );
  // The runner probes with ApiVersions.
  const requests = frames.filter(
    ({ direction, api, atMs }) =>
      direction === 'sent' &&
      api !== undefined &&
      api !== 'ApiVersions' &&
      atMs !== undefined &&
      atMs <= exitMs,
  );
  const isOpen = (request: TranscriptFrame): boolean => {
    const response = responses.get(request.ordinal);
    if (response === undefined || response.atMs! > exitMs) return true;
    return !changesNothing(request.api) && exchangeOf([response])?.error === 'REQUEST_TIMED_OUT';
  };

  // A request that was open at an earlier fault has been followed by changes that have succeeded.
  const lastDone = requests.findLast((each) => !changesNothing(each.api) && !isOpen(each));
  const open = requests.filter((each) => each.ordinal > (lastDone?.ordinal ?? -1) && isOpen(each));
  const request =
    open.find(({ api }) => !changesNothing(api)) ?? open[0] ?? (exitMs < Infinity ? lastDone : undefined);
  return request ? [eventOf(request, responses.get(request.ordinal))] : [];
}

function eventOf(request: TranscriptFrame, response: TranscriptFrame | undefined): MarkedEvent {
  const { api, version, request: body = '' } = exchangeOf([request])!;
  return {
    atMs: request.atMs!,
    node: request.node!,
    kind: 'other',
    text: `is sent ${api} v${version} ${body}`.trim(),
    caption: api,
    frames: response ? [request, response] : [request],
    isBeforeExit: true,
  };
}
