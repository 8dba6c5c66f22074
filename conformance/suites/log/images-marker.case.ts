import { imageGroups } from '../../testkit/corruption/catalogue.ts';
import { imageCase } from '../../testkit/corruption/run-image.ts';

const { slug, why, images } = imageGroups.markers;

/** Starts a broker with a changed clean shutdown marker. Each image is one such state of its files. */
export default imageCase(`log/${slug}`, why, images);
