import { imageGroups } from '../../testkit/corruption/catalogue.ts';
import { imageCase } from '../../testkit/corruption/run-image.ts';

const { slug, why, images } = imageGroups.nameless;

/** Starts a broker with a segment file not named by an offset. Each image is one such state of its files. */
export default imageCase(`log/${slug}`, why, images);
