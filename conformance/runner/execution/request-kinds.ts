/**
 * When a broker crashes while several tests run, a request of a kind that it has never answered is the most
 * likely cause. So the run remembers the answered kinds. A *kind* is an API and its version. Bytes that are
 * no known request are a kind of their own, which is never answered.
 */
import type { TranscriptFrame } from '../../driver/client/transcript.ts';

const lastShown = 6;

/** The last kinds of requests that each cluster has answered, in the order in which their cases ended. */
export class LastRequests {
  readonly #byCluster = new WeakMap<object, readonly string[]>();

  /**
   * Adds the requests that a case has had answered before its first timeout, and returns the cluster's last
   * kinds.
   */
  note(cluster: object, caseId: string, frames: readonly TranscriptFrame[]): readonly string[] {
    const silence = frames.findIndex(({ what }) => what === 'timeout');
    const answered = frames
      .slice(0, silence < 0 ? undefined : silence)
      .filter(
        ({ direction, what, api }) =>
          direction === 'received' && what === 'frame' && api && api !== 'ApiVersions',
      )
      .map(({ api, version }) => `${api} v${version} (${caseId})`);
    const newestFirst = [...(this.#byCluster.get(cluster) ?? []), ...answered].reverse();
    const last = [...new Set(newestFirst)].slice(0, lastShown).reverse();
    this.#byCluster.set(cluster, last);
    return last;
  }
}

/**
 * Returns the API of the first request that has got no response. ApiVersions does not count, because the
 * runner probes with it.
 */
export function firstUnansweredApi(frames: readonly TranscriptFrame[]): string | undefined {
  const open = new Map<number, string | undefined>();
  for (const { direction, connection, what, api } of frames) {
    if (direction === 'sent') open.set(connection, api);
    else if (what === 'frame') open.delete(connection);
  }
  return [...open.values()].find((api) => api !== 'ApiVersions');
}

/** Remembers answered kinds over all cases of a run. */
export class RequestKinds {
  readonly #answered = new Set<string>();

  /**
   * Records the frames of one case. Returns whether it has an unanswered request of a kind that was never
   * answered before.
   */
  note(frames: readonly TranscriptFrame[]): boolean {
    const open = new Map<number, string>();
    for (const { direction, connection, what, api, version } of frames) {
      if (direction === 'sent') open.set(connection, api === undefined ? 'unknown' : `${api} v${version}`);
      else if (what === 'frame') {
        if (api !== undefined) this.#answered.add(`${api} v${version}`);
        open.delete(connection);
      }
    }
    return [...open.values()].some((kind) => !this.#answered.has(kind));
  }
}
