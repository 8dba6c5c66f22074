/**
 * The ways in which a log can contradict what its broker has acknowledged. They decide no verdict: reports
 * group failures by them.
 *
 * Shape   `overlap` and `gap`: batches take too few or too many offsets. The others name what differs in a
 *         record that is served.
 */
export type LogContradiction = 'overlap' | 'gap' | 'bytes' | 'nulls' | 'headers' | 'timestamps';
