import { withTopicSettings } from '../../testkit/variants/with-topic-settings.ts';
import original from './last-value-stays.case.ts';

/**
 * Runs compaction/last-value-stays with each of three topic settings: preallocated segments, a codec with
 * which the broker recompresses batches, and LogAppendTime.
 */
export default withTopicSettings(original, ['preallocated', 'recompressed', 'append-time']);
