/**
 * Lists every *crash image*: one damage to the files of a stopped broker, with the state that is required
 * after its next start (image.ts). Each group of images becomes one case.
 */
import { flips, trustedFlips } from './batches.ts';
import {
  foreignDirectories,
  highWatermarkRows,
  logStartRows,
  lostCheckpoints,
  lyingCheckpoints,
  lyingCleanerOffsets,
  lyingRecoveryPoint,
  markers,
  unreadableCheckpoints,
} from './checkpoints.ts';
import {
  damagedSnapshots,
  emptied,
  lostTopicIds,
  namelessSegments,
  renamedSegments,
  strayReplicas,
  strays,
} from './files.ts';
import { filesForDirectories, identities } from './identity.ts';
import type { Image } from './image.ts';
import { lostIndexes, lyingIndexes } from './indexes.ts';
import { damagedMetadataSnapshots, metadataSnapshots } from './metadata-snapshots.ts';
import { bootstraps, metadataFlips, metadataLosses, metadataTails, quorumStates } from './quorum.ts';
import { replacements } from './replacements.ts';
import { garbageTails, tornTails, zeroTails } from './tails.ts';

/** The images of one case: its name below `log/`, the reason for the case, and the images. */
export interface ImageGroup {
  readonly slug: string;
  readonly why: string;
  readonly images: readonly Image[];
}

const group = (slug: string, why: string, images: readonly Image[]): ImageGroup => ({ slug, why, images });

export const imageGroups = {
  tornTails: group(
    'images-torn-tail',
    'Recovery removes a last batch that was only partly written, and the next batch is appended in its place.',
    [...tornTails, lyingRecoveryPoint],
  ),
  zeroTails: group('images-zero-tail', 'Recovery removes zero bytes after the last batch.', zeroTails),
  garbageTails: group(
    'images-garbage-tail',
    'Recovery removes invalid bytes after the last batch, so that no consumer gets them.',
    garbageTails,
  ),
  flips: group(
    'images-flipped-bit',
    'After a crash, recovery truncates the log before a batch with a flipped bit.',
    flips,
  ),
  lostIndexes: group(
    'images-lost-index',
    'Indexes can be rebuilt from the log, so a lost index must not change any response.',
    lostIndexes,
  ),
  lyingIndexes: group(
    'images-lying-index',
    'Indexes above the recovery point may be wrong after a crash, so they are rebuilt from the log.',
    lyingIndexes,
  ),
  replacements: group(
    'images-replacement',
    'If a crash interrupts the replacement of segments, the next start either completes it or undoes it.',
    replacements,
  ),
  strays: group(
    'images-stray-file',
    'The broker starts although a crash or a user left unknown files in the directory.',
    strays,
  ),
  renamed: group(
    'images-renamed-segment',
    'The offset of a record comes from its batch, not from the name of the segment file.',
    renamedSegments,
  ),
  emptied: group(
    'images-empty-log',
    'A partition directory without data is an empty log that accepts records.',
    emptied,
  ),
  snapshots: group(
    'images-producer-snapshot',
    'Without a valid producer snapshot, the broker rebuilds the producer state from the log.',
    damagedSnapshots,
  ),
  checkpoints: group(
    'images-lost-checkpoint',
    'A lost checkpoint must not cause the loss of records.',
    lostCheckpoints,
  ),
  lyingCheckpoints: group(
    'images-lying-checkpoint',
    'A checkpoint with a wrong offset or epoch must not cause the loss of records.',
    lyingCheckpoints,
  ),
  watermarks: group(
    'images-high-watermark',
    'A high watermark outside the log is moved to the nearest valid offset.',
    highWatermarkRows,
  ),
  trustedFlips: group(
    'images-trusted-batch',
    'After a clean stop the broker starts without reading the log again, so only clients notice a wrong checksum.',
    trustedFlips,
  ),
  logStarts: group(
    'images-log-start',
    'Deleted records must not reappear, and a log that ends below its log start offset is empty.',
    logStartRows,
  ),
  strayReplicas: group(
    'images-stray-replica',
    'The broker must neither serve nor delete a directory that belongs to another topic of the same name.',
    strayReplicas,
  ),
  unreadableCheckpoints: group(
    'images-unreadable-checkpoint',
    'A checkpoint that cannot be read counts as a disk failure, so the broker does not start.',
    unreadableCheckpoints,
  ),
  markers: group(
    'images-marker',
    'The existence of .kafka_cleanshutdown shows a clean stop, whatever its content.',
    markers,
  ),
  identities: group(
    'images-identity',
    'A broker must not serve the log directory of another node, or one without a valid node id.',
    identities,
  ),
  foreign: group(
    'images-foreign-directory',
    'A directory with an invalid name may be a partition whose name was damaged, so the broker does not start.',
    foreignDirectories,
  ),
  nameless: group(
    'images-nameless-segment',
    'A segment file without an offset in its name may be a lost segment: the broker does not start.',
    namelessSegments,
  ),
  topicIds: group(
    'images-lost-topic-id',
    'Without its topic id, a partition directory may belong to a deleted topic: the broker does not start.',
    lostTopicIds,
  ),
  files: group(
    'images-file-for-directory',
    'A file with the name of a partition directory is ignored, unless the partition needs that name.',
    filesForDirectories,
  ),
  cleanerOffsets: group(
    'images-cleaner-offset',
    'A wrong offset in cleaner-offset-checkpoint must not cause the loss of records.',
    lyingCleanerOffsets,
  ),
  quorumStates: group(
    'images-quorum-state',
    'A node that reads a wrong epoch could vote twice in it. If quorum-state is missing, the epoch comes from the metadata log.',
    quorumStates,
  ),
  bootstraps: group(
    'images-bootstrap',
    'The broker must not start with a bootstrap.checkpoint that it cannot read.',
    bootstraps,
  ),
  metadataTails: group(
    'images-metadata-tail',
    'Recovery removes invalid bytes after the last batch of the metadata log, because they were never committed.',
    metadataTails,
  ),
  metadataFlips: group(
    'images-metadata-flip',
    'If the metadata of a topic is damaged, its records are kept in a directory that ends in -stray.',
    metadataFlips,
  ),
  metadataLosses: group(
    'images-metadata-loss',
    'A node without its metadata log starts with no topics, and keeps the old partitions in directories that end in -stray.',
    metadataLosses,
  ),
  metadataSnapshots: group(
    'images-metadata-snapshot',
    'A snapshot holds everything that the metadata log before it says, so a node can start without that part of the log.',
    metadataSnapshots,
  ),
  damagedMetadataSnapshots: group(
    'images-damaged-metadata-snapshot',
    'A node that started without a part of the metadata would serve a wrong cluster.',
    damagedMetadataSnapshots,
  ),
} as const satisfies Record<string, ImageGroup>;

export const catalogue: readonly Image[] = Object.values(imageGroups).flatMap(({ images }) => images);
