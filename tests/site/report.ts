/** Follows links in the HTML report of a run, and goes back. */
import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';
import { ownCommand } from '../../adapters/common/own-command.ts';

export async function faultsOfReport(page: Page): Promise<string[]> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'ktck-report-'));
  const run = ['run', 'builtin:reference', '--select', 'produce/invalid-acks', '--out', folder.path];
  spawnSync(process.execPath, [ownCommand, ...run], { cwd: folder.path });
  await page.goto(`${pathToFileURL(join(folder.path, 'report.html'))}#/requirements`);

  const top = (): Promise<number> => page.evaluate<number>('scrollY');
  const link = page.locator('.page:not([hidden]) a[href^="#/requirements/"]').last();
  await link.evaluate((element) => {
    element.closest('.page')!.querySelector('h2')!.style.marginBottom = '5000px';
    element.scrollIntoView({ block: 'center' });
  });
  const before = await top();
  const list = page.locator('.page[data-route="/requirements"]');

  await link.click();
  await list.waitFor({ state: 'hidden' });
  const opened = await top();
  await page.goBack();
  await list.waitFor();
  const after = await top();

  const isRight = before > 0 && opened === 0 && after === before;
  return isRight
    ? []
    : [`the report is at ${before} px, after a link at ${opened}, and after Back at ${after}`];
}
