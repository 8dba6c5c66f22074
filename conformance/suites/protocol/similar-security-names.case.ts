/**
 * Stores a small number under a name, and expects that similar spellings, such as another letter case, do not
 * read or change it. The number is a count of ACLs, a quota, or the extra iterations of a SCRAM credential.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { type Acl, Acls, aclApis, allow, filterFor } from '../../testkit/security/acls.ts';
import {
  alterQuotas,
  describeQuotas,
  matchName,
  quotaApis,
  quotaEntry,
  quotaFilter,
} from '../../testkit/security/quotas.ts';
import {
  alterCredentials,
  credentialApis,
  credentialUpsertion,
  describeCredentials,
  offeredScram,
} from '../../testkit/security/scram-credentials.ts';
import { asciiSpellings, compareNames, type KindOfName, textSpellings } from './compare-names.ts';

const leastIterations = 4_096;
const rateUnit = 1_000_000;

const ofAcl = (aclOf: (name: string, fixedName: string) => Acl): KindOfName => ({
  spellings: asciiSpellings,
  apis: aclApis,
  isOnlyLookedUp: true,
  async open(context) {
    const acls = new Acls(context);
    return {
      async write(name) {
        await acls.set(aclOf(name, context.topicName()));
        return true;
      },
      read: async (name) => (await acls.listed(filterFor(aclOf(name, context.topicName())))).length,
    };
  },
});

const kinds: Readonly<Record<string, KindOfName>> = {
  'resource-name': ofAcl((name, user) => allow({ principal: `User:${user}` }, 'Read', 'Topic', name)),
  principal: ofAcl((name, topic) => allow({ principal: `User:${name}` }, 'Read', 'Topic', topic)),
  'client-id': {
    spellings: textSpellings,
    apis: quotaApis,
    open: async ({ client }) => ({
      async write(id, value) {
        const codes = await alterQuotas(client, [
          quotaEntry({ 'client-id': id }, { producer_byte_rate: value * rateUnit }),
        ]);
        return codes[0]?.[0] === NONE;
      },
      async read(id) {
        const { entries } = await describeQuotas(client, [quotaFilter('client-id', matchName, id)]);
        return (entries?.[0]?.values[0]?.value ?? 0) / rateUnit;
      },
    }),
  },
  // SCRAM may normalise characters beyond ASCII (RFC 5802).
  'user-name': {
    spellings: asciiSpellings,
    apis: { ...credentialApis, DescribeUserScramCredentials: 0 },
    async open(context) {
      const { client } = context;
      if (!context.offers('sasl')) context.untestable('the subject has no SASL listener');
      const mechanism = await offeredScram(context);
      return {
        async write(user, value) {
          const codes = await alterCredentials(client, [
            credentialUpsertion(user, mechanism, 'secret', leastIterations + value),
          ]);
          return codes[user]?.[0] === NONE;
        },
        async read(user) {
          const { results } = await describeCredentials(client, [user]);
          return (results[0]?.credentialInfos[0]?.iterations ?? leastIterations) - leastIterations;
        },
      };
    },
  },
};

export default defineCase({
  id: 'protocol/similar-security-names',
  why: 'Users whose names a database takes as equal share their permissions, quotas or passwords.',
  checks: ['WIRE-024'],
  needs: ['acls'],
  axes: { kind: Object.keys(kinds) },

  async run(context) {
    const kind = String(context.axis.kind);
    await compareNames(context, kind.replace('-', ' '), kinds[kind]!);
  },
});
