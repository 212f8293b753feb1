/** The life of FederatedCredentials, with a guard that is attached to an organisational unit. */
import { Policy } from "@pulumi/aws/iam/policy";
import { z } from "zod";
import { FederatedCredentials } from "../../../sdk/aws";
import { callJson } from "../../../tools/services/aws/moto-calls";
import { makeHolders } from "../shared/holders";
import { metadataOf } from "./sign-in/saml-metadata";
import { callIam, listElements, listRoles } from "./lives/account";
import type { Life } from "./lives/life";

const READ_ONLY = "arn:aws:iam::aws:policy/ReadOnlyAccess";
const DOCUMENT = {
    Version: "2012-10-17",
    Statement: [{ Effect: "Allow", Action: "s3:ListAllMyBuckets", Resource: "*" }],
};
const ID = z.object({ Id: z.string() });

interface Facts {
    /** By role. */
    readonly policies: Readonly<Record<string, readonly string[]>>;
    readonly isGuarded: boolean;
    readonly trustsContractors: boolean;
}

export const FEDERATED_CREDENTIALS: Life<Facts> = {
    component: "FederatedCredentials",
    deployer: {
        names: { role: ["reader", "viewer"], provider: ["keycloak"] },
        otherCalls: [/^iam:(Create|Delete|Get|List)Policy/],
    },
    async prepare({ aws }) {
        const { alice, bob } = await makeHolders();
        const callOrganizations = (action: string, body: object) =>
            callJson(aws.url, "organizations", `AWSOrganizationsV20161128.${action}`, body);
        await callOrganizations("CreateOrganization", { FeatureSet: "ALL" });
        const [root] = z
            .object({ Roots: z.tuple([ID]) })
            .parse(await callOrganizations("ListRoots", {})).Roots;
        const created = await callOrganizations("CreateOrganizationalUnit", {
            ParentId: root.Id,
            Name: "all",
        });
        const unit = z.object({ OrganizationalUnit: ID }).parse(created).OrganizationalUnit.Id;

        async function listPolicies(role: string): Promise<[string, string[]]> {
            const attached = await callIam(aws, "ListAttachedRolePolicies", { RoleName: role });
            const inline = await callIam(aws, "ListRolePolicies", { RoleName: role });
            return [role, [...listElements(attached, "PolicyName"), ...listElements(inline, "member")]];
        }

        const first = { policies: { reader: ["ReadOnlyAccess"] }, isGuarded: true, trustsContractors: false };
        const all = ["ReadOnlyAccess", "late", "buckets"];
        return {
            declare(version, protection) {
                const breakGlass = ["arn:aws:iam::*:role/break-glass", "arn:aws:iam::*:user/last-resort"];
                const sessionNames = ["*@example.org", version === "updated" ? "contractor-*" : "robot-*"];
                if (version !== "extended") {
                    new FederatedCredentials("keycloak", {
                        saml: { metadata: metadataOf([alice]) },
                        roles: { reader: { managedPolicies: { readOnly: READ_ONLY }, sessionNames } },
                        guard: { breakGlass, targets: { workloads: unit } },
                        ...protection,
                    });
                    return;
                }
                const late = new Policy("late", { name: "late", policy: JSON.stringify(DOCUMENT) });
                new FederatedCredentials("keycloak", {
                    saml: { metadata: metadataOf([bob]), formerMetadata: metadataOf([alice]) },
                    roles: {
                        reader: {
                            managedPolicies: { late: late.arn, view: READ_ONLY },
                            inlinePolicies: { buckets: DOCUMENT },
                            permissionsBoundary: READ_ONLY,
                            maxSessionDuration: "8h",
                            sessionNames: sessionNames.reverse(),
                            formerNames: ["viewer"],
                        },
                    },
                    guard: { breakGlass: breakGlass.reverse(), targets: { everything: unit } },
                });
            },
            async observe() {
                const filter = { TargetId: unit, Filter: "SERVICE_CONTROL_POLICY" };
                const guards = JSON.stringify(await callOrganizations("ListPoliciesForTarget", filter));
                return {
                    policies: Object.fromEntries(await Promise.all((await listRoles(aws)).map(listPolicies))),
                    isGuarded: guards.includes("keycloak-guard"),
                    trustsContractors: (await callIam(aws, "ListRoles")).includes("contractor-"),
                };
            },
            expected: {
                first,
                extended: { ...first, policies: { reader: all, viewer: all } },
                updated: { ...first, trustsContractors: true },
                destroyed: { ...first, policies: {}, isGuarded: false },
            },
            deniedCall: "iam:UpdateAssumeRolePolicy",
        };
    },
};
