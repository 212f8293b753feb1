/** Which resources the policy `access-is-protected` reports, under the dynamic provider and the plugin. */
import { describe, expect, test } from "@jest/globals";
import type { PlainObject } from "../../../policy/properties";
import { findUnprotected } from "../../../policy/protect-policy";
import { UNKNOWN } from "../../../provider/engine/resource";

const RECORD = {
    componentType: "VaultCluster",
    componentName: "main",
    access: { gates: [{ id: "network" }] },
};

describe.each(["pulumi-nodejs:dynamic/", "portcullis:"])("%s", (prefix) => {
    test.each<[string, PlainObject, string | undefined]>([
        ["shared:AccessRecord", { ...RECORD, protectedCount: 0 }, 'VaultCluster "main"'],
        ["shared:AccessRecord", { ...RECORD, protectedCount: 0, access: UNKNOWN }, 'VaultCluster "main"'],
        [
            "shared:AccessRecord",
            { ...RECORD, protectedCount: 0, access: { gates: [], expiries: [] } },
            undefined,
        ],
        ["shared:AccessRecord", { ...RECORD, protectedCount: 1 }, undefined],
        ["vault:VaultInitialization", {}, 'VaultInitialization "it"'],
        ["vault:VaultInitialization", { protect: ["platform"] }, undefined],
        ["cloudhsm:QuorumPolicy", { protect: [] }, 'QuorumPolicy "it"'],
        ["cloudhsm:QuorumPolicy", { protect: UNKNOWN }, undefined],
        ["outscale:ApiAccessProof", { protect: [], component: "account" }, 'AccountMfa "account"'],
        ["outscale:ApiAccessPlan", { protect: [] }, 'ApiAccessPlan "it"'],
        ["outscale:ApiAccessPlan", { clientCertificates: [] }, undefined],
        ["outscale:ApiAccessRule", { protect: [] }, 'ApiAccessRule "it"'],
        ["outscale:ApiAccessRule", { protect: [], plan: "account" }, undefined],
        ["outscale:AccessKey", {}, undefined],
    ])("%s with %j", (token, properties, expected) => {
        expect(findUnprotected(`${prefix}${token}`, "it", properties)).toBe(expected);
    });
});
