import { imageGroups } from '../../testkit/corruption/catalogue.ts';
import { imageCase } from '../../testkit/corruption/run-image.ts';

const { slug, why, images } = imageGroups.garbageTails;

export default imageCase(`log/${slug}`, why, images);
