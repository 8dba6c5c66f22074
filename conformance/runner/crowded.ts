import { tooManyTopics } from '../driver/operations.ts';
import { throttled } from '../driver/restrictions.ts';
import type { CaseResult } from './result.ts';

/** Whether other cases may have used up a limit or a quota that the case needs. */
export const isCrowded = ({ verdict, reason = '' }: CaseResult): boolean =>
  verdict === 'untestable' && (reason.includes(tooManyTopics) || reason.startsWith(throttled));
