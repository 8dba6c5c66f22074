/** A broker whose coordinators cannot store large records, and a size above that limit. */
export const smallRecordSettings = { 'message.max.bytes': '20000' };
export const tooManyBytes = 24_000;
