/** Finds the documents of the managed policies that the stack declares, by the inputs that name them (docs/adr/0089). */
import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import type { RegisterResourceRequest } from "@pulumi/pulumi/proto/resource_pb";
import { canRunProviders } from "../../../provider/engine/classes/engine";
import { formatUrn, listAliases } from "../../../provider/engine/classes/urns";
import { listDeclared } from "../../../provider/engine/classes/internals";
import { lookUpHoldings } from "../../../provider/engine/classes/refusal";
import {
    parseOutputs,
    type DeployedResource,
    type StoredOutputs,
} from "../../../provider/engine/classes/stack-state";
import { parseUrn } from "../../../provider/engine/engine-names";
import { hasUnknown } from "../../../provider/engine/inputs";
import { UNKNOWN } from "../../../provider/engine/resource";
import { fromEngine } from "../../../provider/engine/unknown-sentinels";
import { AWS_POLICY } from "../../../provider/shared/iam/arn";
import { valueIfKnown } from "../arguments/plain-values";
import { resolvePlanned } from "../arguments/planned-values";
import { findDependencies } from "../output-dependencies";
import type { DeploymentReader } from "./last-deployment";
import { readRegisteredOutputs } from "./read-state";

/** The names of each type's outputs. */
export const POLICY_TYPES = new Map([
    ["aws:iam/policy:Policy", { arn: "arn", name: "name", document: "policy" }],
    [
        "aws-native:iam:ManagedPolicy",
        { arn: "policyArn", name: "managedPolicyName", document: "policyDocument" },
    ],
]);
/** A policy that no role names any more has usually left the program, so the wait for it is short. */
const POLL = { attempts: 40, attemptsIfDetached: 8, delayMs: 250 };

/** A managed policy that the stack declares, or reads with `get`. */
export interface StackPolicy {
    readonly urn: string;
    /** Undefined if a preview creates or replaces it. */
    readonly arn: string | undefined;
    /** Its path and name, with which its ARN ends. */
    readonly fullName: string | undefined;
    readonly description?: unknown;
    /** `UNKNOWN` if the engine does not have all of it. */
    readonly document: unknown;
    readonly isSecret: boolean;
}

export interface PolicyReader {
    /** Lists the policies in the stack's state, including those that it only reads. */
    readonly listStored: () => Promise<readonly StackPolicy[]>;
    /** Lists the deployed policies with these ARNs that the stack declares. */
    readonly listDeployed: (isWanted: (arn: string) => boolean) => Promise<readonly StackPolicy[]>;
    /** Lists the policies of this run that the input names, including those that it only reads. */
    readonly findRegistered: (arn: unknown) => Promise<readonly StackPolicy[]>;
    /** Returns the policy that each input names as this run leaves it, or undefined for one from elsewhere. */
    readonly findPlanned: (arns: readonly unknown[]) => Promise<readonly (StackPolicy | undefined)[]>;
    /** Returns a deployed policy that no input names as this run leaves it. */
    readonly findDetached: (deployed: StackPolicy) => Promise<StackPolicy>;
}

/** Returns whether an input may name a policy of the stack. */
export function mayBeStackPolicy(arn: unknown): boolean {
    return typeof arn === "string" ? !AWS_POLICY.test(arn) : arn !== undefined;
}

/**
 * Call it in the component's constructor.
 * @param dependsOn the component's option. The plugin adds the resources of the outputs that it has awaited.
 * @param listSettled lists the ARNs that the last deployment has found to be the stack's own
 */
export function createPolicyReader(
    {
        name,
        parent,
        readResources,
    }: Pick<DeploymentReader, "readResources"> & { readonly name: string; readonly parent: pulumi.Resource },
    dependsOn: pulumi.ResourceOptions["dependsOn"],
    listSettled: () => Promise<readonly unknown[]>,
): PolicyReader {
    // A policy that is declared later may wait for the component.
    const earlier = [...POLICY_TYPES.keys()].flatMap((type) => listDeclared(parent, type));
    let neighbours: Promise<StackPolicy[]> | undefined;
    const readNeighbours = async (): Promise<StackPolicy[]> => {
        const { all } = await resolvePlanned(dependsOn ?? []);
        return readPolicies([...earlier, ...[all].flat().filter((each) => pulumi.Resource.isInstance(each))]);
    };
    const listStored = async (): Promise<StackPolicy[]> =>
        listPolicies((await Promise.all([...POLICY_TYPES.keys()].map(readResources))).flat());

    // A lookup is a resource, which a second review of the change must not declare again.
    const lookups = new Map<string, ReturnType<typeof lookUpHoldings>>();
    /** Only an export of the state tells a declared policy from one that `get` reads, so it asks as rarely as it can. */
    const selectDeclared = async (
        policies: readonly StackPolicy[],
        lookup: string,
    ): Promise<StackPolicy[]> => {
        if (!canRunProviders()) return policies.filter(({ document }) => document !== UNKNOWN);
        const [stored, settled] = await Promise.all([listStored(), listSettled()]);
        const listNamesakes = ({ arn }: StackPolicy) => stored.filter((each) => each.arn === arn);
        const isCertain = (policy: StackPolicy): boolean =>
            policy.arn === undefined || (settled.includes(policy.arn) && listNamesakes(policy).length === 1);
        // A preview stores nothing. There, a new URN that has an ARN already was renamed, or is read.
        const findStoredUrn = (policy: StackPolicy): string | undefined =>
            pulumi.runtime.isDryRun() && !stored.some(({ urn }) => urn === policy.urn)
                ? listNamesakes(policy)[0]?.urn
                : policy.urn;
        const urns = policies.flatMap((policy) => (isCertain(policy) ? [] : (findStoredUrn(policy) ?? [])));
        if (urns.length > 0 && !lookups.has(lookup))
            lookups.set(lookup, lookUpHoldings(`${name}:${lookup}`, [...new Set(urns)], parent));
        const holdings = (await lookups.get(lookup)) ?? {};
        return policies.filter((policy) => isCertain(policy) || (findStoredUrn(policy) ?? "") in holdings);
    };

    const listCandidates = async (input: unknown) => {
        const { all: arn, hasSecrets } = await resolvePlanned(input);
        if (!mayBeStackPolicy(arn)) return { hasSecrets, registered: [], stored: [] };
        const sources = await readPolicies(await findDependencies(input));
        if (typeof arn !== "string") {
            // With several sources, an `apply` may choose any of them.
            const isEvident = sources.length === 1 && sources[0]?.arn === undefined;
            return { hasSecrets, registered: isEvident ? sources : [], stored: [] };
        }
        const isNamed = (policy: StackPolicy): boolean => hasArn(policy, arn);
        const others = sources.some(isNamed) ? [] : await (neighbours ??= readNeighbours());
        const registered = [...sources, ...others].filter(isNamed);
        return { hasSecrets, registered, stored: (await listStored()).filter(isNamed) };
    };

    return {
        listStored,
        findRegistered: async (arn) => (await listCandidates(arn)).registered,
        findDetached: async (deployed) =>
            (await (neighbours ??= readNeighbours())).find(({ arn }) => arn === deployed.arn) ??
            pollPolicy(deployed, POLL.attemptsIfDetached),
        listDeployed: async (isWanted) =>
            selectDeclared(
                (await listStored()).filter(({ arn }) => arn !== undefined && isWanted(arn)),
                "deployed-policies",
            ),
        async findPlanned(arns) {
            const candidates = await Promise.all(arns.map(listCandidates));
            const all = candidates.flatMap(({ registered, stored }) => [...registered, ...stored]);
            const declared = new Set(await selectDeclared(all, "policies"));
            const found = candidates.map(async ({ hasSecrets, registered, stored }) => {
                const last = stored.find((policy) => declared.has(policy));
                const policy =
                    registered.find((each) => declared.has(each)) ?? (last && (await pollPolicy(last)));
                return policy && { ...policy, isSecret: policy.isSecret || hasSecrets };
            });
            return Promise.all(found);
        },
    };
}

export function listPolicies(resources: readonly DeployedResource[]): StackPolicy[] {
    return resources.filter(({ type }) => POLICY_TYPES.has(type)).map((each) => parsePolicy(each.urn, each));
}

/**
 * Returns the policy that a registration writes, with its deployed ARN if it has one. `isDeletedFirst` is only likely,
 * because the engine has yet to apply transforms and `ignoreChanges`.
 */
export function findWrittenPolicy(
    stored: readonly StackPolicy[],
    request: RegisterResourceRequest,
): StackPolicy & { readonly isDeletedFirst: boolean } {
    const urn = formatUrn(request.getParent(), request.getType(), request.getName());
    const planned = parsePolicy(urn, parseOutputs(request.getObject()?.toJavaScript()));
    const urns = [urn, ...listAliases(request)];
    // A parent's alias may give it yet another URN.
    const last =
        urns.flatMap((wanted) => stored.filter((each) => each.urn === wanted))[0] ??
        stored.find(({ arn = "" }) => hasArn(planned, arn));
    if (last === undefined) return { ...planned, isDeletedFirst: false };
    const isIgnored = request.getIgnorechangesList().includes(findOutputNames(urn)?.document ?? "");
    const isNamed = planned.fullName !== undefined;
    const isReplaced =
        (isNamed && planned.fullName !== last.fullName) ||
        (planned.description ?? "") !== (last.description ?? "");
    return {
        ...planned,
        ...(isIgnored && { document: last.document }),
        arn: last.arn,
        // The provider deletes a policy first if the program has chosen its name.
        isDeletedFirst: isReplaced && (isNamed || request.getDeletebeforereplace()),
    };
}

function hasArn({ arn, fullName }: StackPolicy, wanted: string): boolean {
    return arn === undefined ? wanted.endsWith(`:policy${String(fullName)}`) : arn === wanted;
}

/** Waits until the engine has planned or written the policies among the resources. Leaves out those that have failed. */
async function readPolicies(resources: readonly pulumi.Resource[]): Promise<StackPolicy[]> {
    const policies = resources.map(async (resource) => {
        const urn = (await valueIfKnown(resource.urn)) ?? "";
        return findOutputNames(urn) ? [parsePolicy(urn, await readRegisteredOutputs(urn))] : [];
    });
    return (await Promise.all(policies.map((policy) => policy.catch(() => [])))).flat();
}

/**
 * Reads a deployed policy that only its ARN leads to. The wait is bounded, because the program may have dropped it, or
 * may only declare it once the component has finished.
 */
async function pollPolicy(deployed: StackPolicy, attempts = POLL.attempts): Promise<StackPolicy> {
    for (let attempt = 0; attempt < attempts; attempt += 1) {
        const registered = await readRegisteredOutputs(deployed.urn).catch(() => undefined);
        const policy = registered && parsePolicy(deployed.urn, registered);
        if (policy && hasArn(policy, deployed.arn ?? "")) return policy;
        await sleep(POLL.delayMs);
    }
    return { ...deployed, document: UNKNOWN };
}

function findOutputNames(urn: string) {
    return POLICY_TYPES.get(parseUrn(urn).types.split("$").at(-1) ?? "");
}

function parsePolicy(urn: string, { outputs, secretNames = [] }: StoredOutputs): StackPolicy {
    const names = findOutputNames(urn);
    const read = (output = ""): unknown => fromEngine(outputs[output]);
    const [arn, name, path = "/", document] = [names?.arn, names?.name, "path", names?.document].map(read);
    return {
        urn,
        arn: typeof arn === "string" ? arn : undefined,
        fullName: typeof name === "string" && typeof path === "string" ? path + name : undefined,
        description: read("description"),
        document: document === undefined || hasUnknown(document) ? UNKNOWN : document,
        isSecret: secretNames.includes(names?.document ?? ""),
    };
}
