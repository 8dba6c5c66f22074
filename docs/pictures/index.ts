/**
 * The pictures of the chapters. `npm run update` writes them to `spec/text/pictures`.
 *
 * Shape   `parts/` describes the pictures, in one file for each part of the site; `drawing/` turns a
 *         description into SVG.
 */
import { svgOf } from './drawing/svg.ts';
import { administration } from './parts/administration.ts';
import { authentication } from './parts/authentication.ts';
import { coordinators } from './parts/coordinators.ts';
import { kraft } from './parts/kraft.ts';
import { placement } from './parts/placement.ts';
import { replication } from './parts/replication.ts';
import { requests } from './parts/requests.ts';
import { storage } from './parts/storage.ts';
import { zookeeper } from './parts/zookeeper.ts';

/** Path → SVG. */
export function pictureFiles(): Map<string, string> {
  const parts = [
    requests,
    storage,
    replication,
    zookeeper,
    kraft,
    administration,
    placement,
    coordinators,
    authentication,
  ];
  const pictures = parts.flatMap((part) => Object.entries(part));
  return new Map(pictures.map(([name, picture]) => [`spec/text/pictures/${name}.svg`, svgOf(picture)]));
}
