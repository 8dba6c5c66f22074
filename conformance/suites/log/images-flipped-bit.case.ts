import { imageGroups } from '../../testkit/corruption/catalogue.ts';
import { imageCase } from '../../testkit/corruption/run-image.ts';

const { slug, why, images } = imageGroups.flips;

/** Starts a broker with a flipped bit in a batch. Each image is one such state of its files. */
export default imageCase(`log/${slug}`, why, images);
