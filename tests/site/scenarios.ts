/** Plays the scenarios in their chapters, by keyboard. */
import type { Page } from 'playwright-core';
import type { Scenario } from '../../docs/simulator/model/scenario.ts';
import { Session } from '../../docs/simulator/model/session.ts';

export interface Played {
  readonly faults: readonly string[];
  /**
   * The longest time from opening the page to a cluster that is ready, and from a key to the end of a step.
   */
  readonly startMs: number;
  readonly stepMs: number;
}

/** The page shows the scenario. With `rule` false its rule is switched off first. */
export async function play(page: Page, scenario: Scenario, hasRule: boolean): Promise<Played> {
  const ready = page.locator('.guide[data-steps="0"]');
  await ready.waitFor();
  const startMs = await page.evaluate<number>('performance.now()');
  if (!hasRule) {
    await page.getByRole('switch').press('Space');
    await page.locator('.player:has(.rule.off) .guide[data-steps="0"]').waitFor();
  }
  let stepMs = 0;
  await page.locator('button.main').focus();
  for (let step = 1; step <= scenario.steps.length; step++) {
    const beganMs = performance.now();
    await page.keyboard.press('Enter');
    const guide = page.locator(`.guide[data-steps="${step}"]`);
    await guide.waitFor();
    // Stopped time keeps the step from ending just before the key, which would then begin the next one.
    await page.evaluate(
      "[...document.querySelectorAll('.clock button')].find((each) => each.textContent === 'Pause')?.click()",
    );
    await page.getByRole('button', { name: 'Play', exact: true }).waitFor();
    if ((await guide.getAttribute('data-in-step')) === 'true') await page.keyboard.press('Enter');
    await page.locator(`.guide[data-steps="${step}"][data-in-step="false"]`).waitFor();
    stepMs = Math.max(stepMs, performance.now() - beganMs);
  }
  const outcome = await page.locator('.outcome').getAttribute('data-outcome');
  const isAsStated = outcome === (hasRule ? 'result' : 'without rule');
  const faults = isAsStated
    ? []
    : [`${scenario.id} ${hasRule ? 'with' : 'without'} its rule ends with: ${outcome}`];
  const hash = await page.locator('.player').getAttribute('data-trace');
  if (hasRule && hash !== hashInNode(scenario))
    faults.push(`${scenario.id} has another trace than in Node.js`);
  return { faults, startMs, stepMs };
}

function hashInNode(scenario: Scenario): string {
  const session = new Session(scenario);
  for (const _ of scenario.steps) {
    session.perform(['next']);
    session.finishStep();
  }
  return session.cluster.traceHash;
}

/**
 * Goes to the last step, looks for the lost record in the picture, goes back, and switches the rule there.
 */
export async function faultsOfSteps(page: Page): Promise<string[]> {
  await page.goto('simulator.html#scenario=leader-failover&rule=off');
  await page.getByRole('button', { name: '4. Write r3' }).press('Enter');
  await page.locator('.outcome').waitFor();
  const lost = await page.locator('.slot.bad b').allTextContents();
  await page.getByRole('button', { name: 'Back', exact: true }).press('Enter');
  await page.locator('.guide[data-steps="3"] [aria-current]:has-text("Kill the leader")').waitFor();
  await page.getByRole('switch').press('Space');
  await page.locator('.player:not(:has(.rule.off)) .guide[data-steps="3"]').waitFor();
  await page.goto('index.html');
  await page.locator('.guide[data-steps="2"]').waitFor();
  return lost.join() === 'r2' ? [] : [`the picture marks [${lost}] as lost, not r2`];
}

/** Chooses a scenario and a step, and expects both again after Back and after a reload. */
export async function faultsOfAddress(page: Page): Promise<string[]> {
  await page.goto('simulator.html');
  await page.getByLabel('Example').first().waitFor();
  await page.locator('.chooser select').selectOption({ label: 'The zombie controller' });
  await page.getByRole('button', { name: /^3\. / }).press('Enter');
  const atStep = page.locator('.player[aria-label$="zombie controller"] .guide[data-steps="3"]');
  await atStep.waitFor();
  const trace = (): Promise<string | null> => page.locator('.player').getAttribute('data-trace');
  const before = await trace();

  await page.locator('.rule a').click();
  await page.waitForURL('**/requirements/CTL-011.html');
  await page.goBack();
  await atStep.waitFor();
  await page.reload();
  await atStep.waitFor();
  if ((await trace()) !== before) return ['after Back and a reload the simulator shows another run'];

  await page.locator('.tsd-typography :is(h1, h2) a[href^="#"]').first().dispatchEvent('click');
  await page.waitForFunction("!location.hash.includes('scenario') && history.state !== null");
  await page.reload();
  await atStep.waitFor();
  if ((await trace()) !== before) return ['after a link to a heading and a reload it shows another run'];

  await page.locator('.chooser select').selectOption('follower-lags');
  await atStep.waitFor({ state: 'detached' });
  await page.goBack();
  await atStep.waitFor();
  return (await trace()) === before ? [] : ['Back from another scenario shows another run'];
}

/** Acts as a reader does, opens a message, and follows the link to the run. */
export async function faultsOfOwnRun(page: Page): Promise<string[]> {
  await page.goto('simulator.html#scenario=follower-lags');
  await page.getByRole('button', { name: 'Write: broker 1' }).press('Enter');
  await page.locator('.writes .acknowledged').waitFor();
  await page.getByRole('button', { name: 'Kill: broker 1' }).press('Enter');
  await page.getByRole('button', { name: 'Start: broker 1' }).waitFor();
  await page.getByRole('button', { name: 'client → broker 1: Produce' }).press('Enter');
  const fields = await page.locator('.messages pre').textContent();
  const hash = await page.locator('.player').getAttribute('data-trace');
  const link = await page.getByRole('link', { name: 'Link to this run' }).getAttribute('href');
  await page.locator('.messages a').press('Enter');
  await page.waitForURL('**/requirements/ISR-020.html');
  await page.goto(link!);
  await page.locator('.guide').waitFor();
  return [
    ...(fields?.includes('"acks": -1') && fields.includes('"r1"') ? [] : [`the Produce shows ${fields}`]),
    ...((await page.locator('.player').getAttribute('data-trace')) === hash
      ? []
      : [`${link} gives another run`]),
  ];
}
