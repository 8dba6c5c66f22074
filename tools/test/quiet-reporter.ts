/** The reporter of `npm test`: it prints failures and totals, and on a terminal the progress. */
import {
  DefaultReporter,
  type TestCase,
  type TestModule,
  type TestModuleState,
  type TestSuite,
} from 'vitest/node';

export default class QuietReporter extends DefaultReporter {
  protected override printTestModule(file: TestModule): void {
    if (file.state() === 'failed') super.printTestModule(file);
  }

  protected override printTestSuite(suite: TestSuite): void {
    if (suite.state() === 'failed') super.printTestSuite(suite);
  }

  protected override printTestCase(stateOfFile: TestModuleState, test: TestCase): void {
    if (test.result().state === 'failed') super.printTestCase(stateOfFile, test);
  }
}
