/** Why a run stops before its last test. */

/** Why a run with a time limit ends; the reason of its abort signal. */
export const timeIsUp = 'the --budget time ran out';
export const interrupted = 'interrupted';

/** Why a run was stopped by its signal. */
export const stopReason = ({ reason }: AbortSignal): string =>
  typeof reason === 'string' ? reason : interrupted;
