/** The IAM policies of one VaultCluster, with alarms and an audit log. */
import { buildPublishPolicy } from "../../../../components/shared/aws/event-rules";
import { buildAuditPolicy } from "../../../../components/vault/vault-cluster/audit/log-group";
import {
    buildNodePolicy,
    buildSealKeyPolicy,
} from "../../../../components/vault/vault-cluster/resources/policies";

export const PLACE = {
    partition: "aws",
    account: "123456789012",
    region: "eu-west-3",
};
export const NODES = buildNodePolicy(PLACE, {
    kmsKeyArn: "arn:aws:kms:eu-west-3:123456789012:key/1",
    tlsSecretArn: "arn:aws:secretsmanager:eu-west-3:123456789012:secret:tls-AbCdEf",
    autoScalingGroupName: "vault",
});
export const KEY = buildSealKeyPolicy(PLACE, "arn:aws:iam::123456789012:role/vault", [
    "arn:aws:iam::123456789012:role/backup-drill",
]);
export const TOPIC = "arn:aws:sns:eu-west-3:123456789012:ops";
export const OWN_KEY = "arn:aws:kms:eu-west-3:123456789012:key/3";
export const PUBLISHER = buildPublishPolicy(PLACE, TOPIC);
export const AUDIT = buildAuditPolicy(PLACE, "audit", OWN_KEY);
