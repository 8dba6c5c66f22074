import { imageGroups } from '../../testkit/corruption/catalogue.ts';
import { imageCase } from '../../testkit/corruption/run-image.ts';

const { slug, why, images } = imageGroups.foreign;

/** Starts a broker with a directory with an invalid name. Each image is one such state of its files. */
export default imageCase(`log/${slug}`, why, images);
