import { imageGroups } from '../../testkit/corruption/catalogue.ts';
import { imageCase } from '../../testkit/corruption/run-image.ts';

const { slug, why, images } = imageGroups.damagedMetadataSnapshots;

/** Starts a broker with a damaged metadata snapshot. Each image is one such state of its files. */
export default imageCase(`log/${slug}`, why, images);
