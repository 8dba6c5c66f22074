import { imageGroups } from '../../testkit/corruption/catalogue.ts';
import { imageCase } from '../../testkit/corruption/run-image.ts';

const { slug, why, images } = imageGroups.checkpoints;

/** Starts a broker with a lost checkpoint file. Each image is one such state of its files. */
export default imageCase(`log/${slug}`, why, images);
