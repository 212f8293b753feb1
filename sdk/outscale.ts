/** Exports the resources of an OUTSCALE account, and `decideAccess`, which evaluates access rules offline. */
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
export {
    decideAccess,
    type AccessDecision,
    type AccessRule,
    type Authority,
    type Identity,
    type RuleVerdict,
    type Verdict,
} from "../provider/outscale/lockout/access-decision";
export type { AddressRange } from "../provider/shared/ranges";
export { OutscaleError } from "../provider/outscale/api/errors";
