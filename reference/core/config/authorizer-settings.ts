/**
 * Settings of the authorizer. Kafka hands them to the plug-in without defining them: DescribeConfigs hides their values, and code
 * reads them from `config.texts`.
 *
 * Source  kafka 4.3.1: metadata/src/main/java/org/apache/kafka/metadata/authorizer/StandardAuthorizer.java#configure
 */

export const AUTHORIZER_SETTINGS: readonly string[] = ['super.users', 'allow.everyone.if.no.acl.found'];
