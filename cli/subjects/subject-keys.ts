/** The keys of a subject file, as spec/schemas/subject.schema.json describes them. */

import type {
  ConfigNames,
  LaunchCommand,
  NodeCommands,
  StatedMembers,
} from '../../adapters/launch/launch-options.ts';
import type { MechanismName } from '../../conformance/driver/sasl/mechanism.ts';
import type { StatedSecurity } from '../../conformance/driver/security/access.ts';
import type { Limits, RemoteTier, Waits } from '../../conformance/driver/subject/subject.ts';
import type { FeatureId } from '../../spec/features/index.ts';
import type { Profile } from '../../spec/requirements/define.ts';

/** The part of the file that decides a run. */
export interface SubjectFile {
  readonly name: string;
  readonly version: string;
  readonly source?: string;
  readonly derivedFrom?: string;
  readonly kind: 'broker' | 'engine' | 'datadir' | 'codec';
  readonly claims?: {
    readonly profiles?: readonly Profile[];
    readonly release?: string;
    readonly features?: readonly FeatureId[];
    readonly survivesWipedVoter?: boolean;
    readonly syncsEveryWrite?: boolean;
  };
  readonly launch?: InAnyFolder<LaunchCommand>;
  readonly commands?: InAnyFolder<NodeCommands>;
  readonly topology?: {
    readonly nodes: readonly number[];
    readonly controllers?: readonly number[];
    readonly members?: StatedMembers;
    readonly kraft?: boolean;
    readonly reuse?: boolean;
    readonly externalMetadata?: boolean;
    readonly sharedStorage?: boolean;
    readonly oneAddress?: boolean;
  };
  readonly upstream?: string;
  readonly zookeeper?: 'builtin' | ServiceKeys;
  readonly services?: Readonly<Record<string, ServiceKeys>>;
  readonly config?: ConfigNames;
  readonly control?: readonly string[];
  readonly internalTopics?: readonly string[];
  readonly limits?: Limits;
  readonly waits?: Waits;
  readonly remoteTier?: RemoteTier & { readonly directory?: string };
  readonly commandConfig?: string;
  readonly security?: SecurityKeys;
}

/** A program that stays in the foreground, or the commands `start` and `stop`. */
export type ServiceKeys = (InAnyFolder<LaunchCommand> | InAnyFolder<NodeCommands>) & {
  readonly control?: readonly ('pause' | 'kill')[];
};

export interface UserKeys {
  readonly commandConfig: string;
  readonly principal?: string;
  readonly mechanisms?: readonly MechanismName[];
}

export interface SecurityKeys {
  readonly administrator?: Omit<UserKeys, 'commandConfig'>;
  readonly users?: readonly UserKeys[];
  readonly authorizer?: boolean;
  readonly setScramCredentials?: boolean;
  readonly listeners?: StatedSecurity['listeners'];
  readonly certificateAuthority?: string;
}

type InAnyFolder<Settings> = Omit<Settings, 'cwd'> & { readonly cwd?: string };
