import type { Limitation } from '../../conformance/mutants/messages/limitation.ts';
import type { SourceChange } from '../../conformance/mutants/source/format.ts';
import type { RequirementId } from '../../spec/requirements/index.ts';

/** One way to differ from Apache Kafka, by changed messages or by changed source. */
export interface Freedom {
  readonly name: string;
  /** The requirements that describe Apache Kafka here, but leave other brokers a choice. */
  readonly departsFrom?: readonly RequirementId[];
  readonly limitation?: Limitation;
  readonly change?: SourceChange;
}
