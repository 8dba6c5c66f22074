import { imageGroups } from '../../testkit/corruption/catalogue.ts';
import { imageCase } from '../../testkit/corruption/run-image.ts';

const { slug, why, images } = imageGroups.replacements;

/** Starts a broker with a half-finished swap of segments. Each image is one such state of its files. */
export default imageCase(`log/${slug}`, why, images);
