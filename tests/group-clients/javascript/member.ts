/**
 * What the members in JavaScript share: their arguments, their output, and the end of standard input as the
 * request to leave.
 */
const [server, topic, groupId, instanceId] = process.argv.slice(2);

export const member = { servers: [server!], topic: topic!, groupId: groupId!, instanceId };
/** A static member keeps its partitions for longer than the slowest client needs to start. */
export const SESSION_TIMEOUT_MS: number = instanceId === undefined ? 6_000 : 45_000;

/** One record, as tests/group-clients/running-member.ts reads it. */
export function show(partition: number, offset: bigint | string, value: string): void {
  process.stdout.write(`${partition} ${offset} ${value}\n`);
}

export function whenAskedToLeave(leave: () => Promise<void>): void {
  process.stdin.resume().once('end', () => {
    void leave().then(() => process.exit(0));
  });
}
