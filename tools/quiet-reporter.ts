/** The reporter of `npm test`: it prints failures and totals, and on a terminal the progress. */
import { DefaultReporter, type TestModule } from 'vitest/node';

export default class QuietReporter extends DefaultReporter {
  protected override printTestModule(file: TestModule): void {
    if (file.state() === 'failed') super.printTestModule(file);
  }
}
