/** Defines the policy that reports AWS roles that strangers can assume through a public issuer, such as GitHub's. */
import type { ResourceValidationPolicy } from "@pulumi/policy";
import { findOpenSubjects } from "../provider/aws/open-subjects";
import { toEngineTypes } from "../provider/engine/engine-names";
import { readRecordedAccess } from "../provider/shared/access/stored/record";
import { resolvePolicySettings, type AccessPolicyOptions } from "./options";
import { unwrapProperties } from "./properties";

export function createOpenSubjectPolicy(options: AccessPolicyOptions): ResourceValidationPolicy {
    const { enforcementLevel, requireOwner } = resolvePolicySettings(options);
    return {
        name: "no-open-subject",
        description: "A role that trusts a public issuer admits only the tokens of owners that it names.",
        enforcementLevel: requireOwner ?? enforcementLevel,
        severity: "critical",
        validateResource: ({ type, props }, report) => {
            if (!toEngineTypes("shared:AccessRecord").includes(type)) return;
            // A record that is not known yet passes, and is checked again in the deployment.
            const { gates = [] } = readRecordedAccess(unwrapProperties(props)) ?? {};
            for (const { text, remedy } of gates.flatMap((gate) => findOpenSubjects(gate) ?? []))
                report(`${text} ${remedy}`);
        },
    };
}
