/** Reads who can sign in from VaultAccess's deployed children. */
import { z } from "zod";
import {
    listValues as listConditionValues,
    readCondition,
    type Entry,
    type Gate,
} from "../../../provider/shared/access/gate";
import { matchesAny } from "../../../provider/shared/access/patterns";
import { listValues } from "../../../provider/vault/client/lost-values";
import { findOutputs, type DeployedChild } from "../../shared/state/find-deployment";
import { describeGates, PEOPLE_GATE, type Cluster, type People, type Workload } from "./access";
import { listDeployedMounts, readBindings, readDeployedTrust } from "./deployed";
import { PEOPLE_ROLE } from "./settings";

const textSchema = z.string().catch("");
const listSchema = z.array(z.string()).catch([]);
const roleSchema = z.object({
    roleName: textSchema,
    boundSubject: textSchema,
    boundAudiences: listSchema,
    /** The provider joins a claim's values with commas. */
    boundClaims: z.record(z.string(), z.string()).catch({}),
    boundClaimsType: textSchema,
    groupsClaim: textSchema,
    oidcScopes: listSchema,
    tokenPolicies: listSchema,
    tokenBoundCidrs: listSchema,
});

/** @param recorded has what no child shows: the namespace, the clusters' labels, and which claim is the second factor */
export function readDeployedGates(
    name: string,
    children: readonly DeployedChild[],
    recorded: readonly Gate[],
): Gate[] {
    const entries = recorded.flatMap((gate) => gate.entries);
    const findEntry = (mount: string): Entry | undefined =>
        entries.find(({ conditions }) => readCondition(conditions.authMount) === mount);
    const listMounts = (type: string): string[] =>
        listDeployedMounts(children).filter((mount) => findOutputs(children, `auth-${mount}`)?.type === type);
    // An update that moves people to another mount has two for a while.
    const [mount] = listMounts("oidc").sort((a, b) => Number(!findEntry(a)) - Number(!findEntry(b)));
    const lastPeople = recorded.find(({ id }) => id === PEOPLE_GATE)?.entries ?? [];
    const people = mount === undefined ? undefined : readPeople(children, mount, lastPeople);
    const clusters = listMounts("jwt").flatMap((path) => readCluster(children, path, findEntry(path)));
    return describeGates(name, { people, clusters }, readCondition(entries[0]?.conditions.namespace) ?? "");
}

function readPeople(
    children: readonly DeployedChild[],
    mount: string,
    recorded: readonly Entry[],
): People | undefined {
    const trust = readDeployedTrust(children, mount);
    const role = roleSchema.safeParse(findOutputs(children, `role-${mount}.${PEOPLE_ROLE}`)).data;
    if (trust === undefined || role === undefined) return undefined;
    const [factor = ""] = listConditionValues(recorded[0]?.conditions.mfa);
    const claim = Object.keys(role.boundClaims).find((each) => factor.startsWith(`${each}=`)) ?? "";
    const { [role.groupsClaim]: names, [claim]: factors, ...others } = role.boundClaims;
    // A group without its alias has no members.
    const aliased = children.flatMap(({ suffix, outputs: { name } }) => {
        const label = suffix.replace(/^members-/, "");
        const group = label === suffix ? undefined : findOutputs(children, `group-${label}`);
        return group ? { label, name: String(name), policies: listValues(group.policies) } : [];
    });
    const bound = names?.split(",") ?? ["*"];
    const isGlob = names === undefined || role.boundClaimsType === "glob";
    const matched = aliased.map(({ name }) => name).filter((name) => isGlob && matchesAny(bound, name));
    const groups = [...new Set([...bound, ...matched])].map((name) => {
        const { label = name, policies = [] } = aliased.find((each) => each.name === name) ?? {};
        // Whoever signs in has Vault's default policy. Only a group that has no other row needs to show that.
        const isStranger = !recorded.some(({ conditions }) => readCondition(conditions.group) === name);
        const all = [
            ...(isStranger && policies.length === 0 ? ["default"] : policies),
            ...role.tokenPolicies,
        ];
        return { label, name, policies: all, administrators: false };
    });
    return {
        mount,
        issuer: trust.oidc_discovery_url,
        clientId: trust.oidc_client_id,
        groupsClaim: role.groupsClaim,
        scopes: role.oidcScopes,
        mfa: factors === undefined ? undefined : { claim, values: factors.split(",") },
        groups,
        ...toLimits([others, { sub: role.boundSubject }, role.tokenBoundCidrs]),
    };
}

function readCluster(
    children: readonly DeployedChild[],
    mount: string,
    recorded: Entry | undefined,
): Cluster[] {
    const label = recorded?.groups?.[0] ?? mount;
    const anybody = recorded?.conditions.serviceAccount ? "system:serviceaccount:*:*" : "*";
    const trust = readDeployedTrust(children, mount);
    if (trust === undefined) return [];
    const roles = children
        .filter(({ type, outputs }) => type.endsWith(":AuthBackendRole") && outputs.backend === mount)
        .filter(({ suffix, outputs }) => suffix === `role-${mount}.${String(outputs.roleName)}`)
        .flatMap(({ outputs }) => listWorkloads(roleSchema.parse(outputs), anybody));
    const keys = trust.jwt_validation_pubkeys;
    return [
        { label, mount, issuer: trust.bound_issuer, publicKeys: keys.length === 0 ? undefined : keys, roles },
    ];
}

/** Returns the role once for each of its audiences. */
function listWorkloads(role: z.output<typeof roleSchema>, anybody: string): Workload[] {
    return role.boundAudiences.map((audience) => ({
        role: role.roleName,
        ...readBindings(role.boundSubject, role.boundClaims, anybody),
        audience,
        policies: role.tokenPolicies,
        boundCidrs: role.tokenBoundCidrs.length === 0 ? undefined : role.tokenBoundCidrs,
    }));
}

function toLimits(restrictions: unknown): Pick<People, "limits"> {
    const limits = listValues(restrictions);
    return limits.length === 0 ? {} : { limits };
}
