import { defineCase } from '../../case.ts';
import { principalOn } from '../../testkit/security/delegation-tokens.ts';

export default defineCase({
  id: 'authentication/certificate-principal',
  why: 'ACLs for certificates match only if the subject is written exactly as Kafka writes it.',
  checks: ['AUN-031'],
  needs: ['tls', 'config'],
  apis: { CreateDelegationToken: 1 },
  config: { 'ssl.principal.mapping.rules': 'RULE:^CN=([^,]*),OU=mapped$/$1/U,DEFAULT' },

  async run({ security, expect }) {
    const principalWith = async (subject: string): Promise<string> =>
      await principalOn(await security.connect({ certificate: { subject } }));
    const subject = 'CN=carol,OU=dev,O=Acme\\, Inc,C=DE';

    expect('AUN-031', await principalWith(subject), 'principal without a matching rule').equals(
      `User:${subject}`,
    );
    expect('AUN-031', await principalWith('CN=carol,OU=mapped'), 'principal with a matching rule').equals(
      'User:CAROL',
    );
  },
});
