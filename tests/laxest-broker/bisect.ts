/**
 * Returns the switch with which the harm begins when the switches are turned on in their order. It assumes
 * that all of them together harm, and that none does not.
 */
export async function firstHarmful<Switch>(
  switches: readonly Switch[],
  harms: (some: readonly Switch[]) => Promise<boolean>,
): Promise<Switch> {
  let [harmless, harmful] = [0, switches.length];
  while (harmful - harmless > 1) {
    const middle = Math.floor((harmless + harmful) / 2);
    if (await harms(switches.slice(0, middle))) harmful = middle;
    else harmless = middle;
  }
  return switches[harmful - 1]!;
}
