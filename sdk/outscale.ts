/** Exports the resources of an OUTSCALE account. */
export {
    AccessKey,
    type AccessKeyArgs,
    type PreviousAccessKey,
} from "../provider/outscale/classes/access-key";
export {
    ApiAccessPlan,
    type ApiAccessPlanArgs,
    type PlannedRuleArgs,
} from "../provider/outscale/classes/api-access-plan";
export { ApiAccessPolicy, type ApiAccessPolicyArgs } from "../provider/outscale/classes/api-access-policy";
export {
    ApiAccessProof,
    type ApiAccessProofArgs,
    type DeclaredRuleArgs,
} from "../provider/outscale/classes/api-access-proof";
export { ApiAccessRule, type ApiAccessRuleArgs } from "../provider/outscale/classes/api-access-rule";
export {
    KeyAudit,
    type AccountRecord,
    type BlockingKey,
    type KeyAuditArgs,
} from "../provider/outscale/classes/key-audit";
export { Ca, type CaArgs } from "../provider/outscale/classes/ca";
export {
    ApiAccessRuleRecord,
    RetiredApiAccessRule,
    type ApiAccessRuleRecordArgs,
    type RetiredApiAccessRuleArgs,
    type RuleCriteriaArgs,
} from "../provider/outscale/classes/retired-api-access-rule";
export { SdkProfile, type SdkProfileArgs } from "../provider/outscale/classes/sdk-profile";
export type { RecordedRule } from "../provider/outscale/rule/recorded-rule";
export type {
    PresentedCertificateArgs,
    ProtectedIdentityArgs,
    SharedArgs,
} from "../provider/outscale/classes/shared";
