/**
 * The administrative APIs of a broker whose controller is another node: it forwards the requests.
 *
 * Errors  7 or −1 in every place of the response where it can stand, if the controller has not answered. The connection closes if the
 *         controller does not support the version.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/server/KafkaApis.scala#maybeForwardToController and `getErrorResponse` of the requests
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import { type ApiDefinition, type ApiHandler, defineApi } from '../../network/requests/define-api.ts';
import type { AdministrativeApi } from '../../network/requests/refusals/administration.ts';
import { refusalOf } from '../../network/requests/refusals/refuse.ts';
import type { RemoteController } from './remote-controller.ts';

type Answer<Name extends AdministrativeApi> = Draft<Messages[`${Name}Response`]>;

/** @requirement REG-016 TOP-021 */
export function forwardedApis(controller: RemoteController): readonly ApiDefinition[] {
  const forwarded =
    <Name extends AdministrativeApi>(name: Name): ApiHandler<Name> =>
    (request, respond) =>
      controller.forward(name, request, (answer) => {
        if (typeof answer !== 'number') respond.answer(answer as Answer<Name>);
        else if (answer !== errorCodes.UNSUPPORTED_VERSION)
          respond.answer(refusalOf(name, request.body, request.apiVersion, answer) as Answer<Name>);
        else respond.close(`the controller does not support ${name} ${request.apiVersion}`);
      });
  return [
    defineApi('CreateTopics', forwarded('CreateTopics')),
    defineApi('DeleteTopics', forwarded('DeleteTopics')),
    defineApi('CreatePartitions', forwarded('CreatePartitions')),
    defineApi('ElectLeaders', forwarded('ElectLeaders')),
    defineApi('AlterPartitionReassignments', forwarded('AlterPartitionReassignments')),
    defineApi('ListPartitionReassignments', forwarded('ListPartitionReassignments')),
    defineApi('UpdateFeatures', forwarded('UpdateFeatures')),
    defineApi('UnregisterBroker', forwarded('UnregisterBroker')),
    defineApi('DescribeQuorum', forwarded('DescribeQuorum')),
    defineApi('AddRaftVoter', forwarded('AddRaftVoter')),
    defineApi('RemoveRaftVoter', forwarded('RemoveRaftVoter')),
  ];
}
