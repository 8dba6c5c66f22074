import { withTopicSettings } from '../../testkit/variants/with-topic-settings.ts';
import original from './last-value-stays.case.ts';

export default withTopicSettings(original, ['preallocated', 'recompressed', 'append-time']);
