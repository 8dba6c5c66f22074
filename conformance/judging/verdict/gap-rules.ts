/** A gap is a part of a test that did not run. This table says what follows for its requirements. */
import type { GapCause } from '../../driver/gaps.ts';

interface GapRule {
  /** The text from which docs/verdicts.md is generated. */
  readonly meaning: string;
  /**
   * The state of its requirements in this case. After `untestable` another case can meet them, and after
   * `disputed` none can.
   */
  readonly state: 'untestable' | 'disputed';
  /** Whether a feature can conform while such a requirement is not met. */
  readonly allowsConforming: boolean;
}

export const gapRules: Readonly<Record<GapCause, GapRule>> = {
  'not-offered': {
    meaning: 'The broker lacks an API or a setting, or ktck cannot cause a fault on it.',
    state: 'untestable',
    allowsConforming: true,
  },
  'known-bug': {
    meaning: 'The test has avoided a known bug of Apache Kafka, which the summary names.',
    state: 'untestable',
    allowsConforming: false,
  },
  time: {
    meaning: 'The time has ended.',
    state: 'untestable',
    allowsConforming: false,
  },
  'not-occurred': {
    meaning: 'The state that the test wanted to create did not occur.',
    state: 'untestable',
    allowsConforming: false,
  },
  undecided: {
    meaning: 'The test has seen a wrong answer, and could not decide whether it is a violation.',
    state: 'disputed',
    allowsConforming: false,
  },
};
