/** The page of a failed soak: its problems, what happened, and the output of the nodes. */
import { digest } from '../../driver/chance.ts';
import { withoutSecrets } from '../../driver/security/secrets.ts';
import type { Timeline } from '../../judging/timeline/timeline.ts';
import type { FrameStore } from '../../runner/execution/evidence.ts';
import { storedTimeline } from '../../runner/execution/timeline-evidence.ts';
import { h } from './element.ts';
import { documentOf } from './html.ts';
import { timelineScript } from './timeline-assets.ts';
import { accountViews, outputViews } from './timeline-view.ts';

/** Renders one timeline as an HTML document of its own. */
export function renderTimelinePage(title: string, summary: string, timeline: Timeline): string {
  const files = new Map<string, Uint8Array>();
  const store: FrameStore['store'] = (bytes) => {
    const sha256 = digest(bytes);
    files.set(sha256, bytes);
    return { path: sha256, sha256 };
  };
  const evidence = storedTimeline(timeline, { store });
  const body = h('body', {}, [
    h('main', { class: 'wrap failure' }, [
      h('h2', {}, title),
      ...accountViews(evidence, files),
      h('pre', { tabIndex: 0 }, withoutSecrets(summary)),
      ...outputViews(evidence, files),
    ]),
    h('script', { dangerouslySetInnerHTML: { __html: timelineScript } }),
  ]);
  return documentOf(title, body);
}
