import { imageGroups } from '../../testkit/corruption/catalogue.ts';
import { imageCase } from '../../testkit/corruption/run-image.ts';

const { slug, why, images } = imageGroups.metadataTails;

/** Starts a broker with garbage at the end of the metadata log. Each image is one such state of its files. */
export default imageCase(`log/${slug}`, why, images);
