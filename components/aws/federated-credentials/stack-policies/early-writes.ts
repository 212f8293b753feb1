/** Holds back a policy of the stack, or a role's boundary, whose write may lock somebody out (docs/adr/0089). */
import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders, hasTestingMocks, oncePerRun } from "../../../../provider/engine/classes/engine";
import { delayRegistrations, listSourceNames } from "../../../../provider/engine/classes/internals";
import { readStackState } from "../../../../provider/engine/classes/stack-state";
import { parseUrn } from "../../../../provider/engine/engine-names";
import { PortcullisError } from "../../../../provider/shared/errors";
import { mapValues } from "../../../../provider/shared/group-by";
import { memoize } from "../../../../provider/shared/memo";
import { quoteArgument } from "../../../../provider/shared/text/naming";
import type { AccessCheck } from "../../../shared/access/check-access";
import { isPlain } from "../../../shared/arguments/plain-values";
import { resolvePlanned } from "../../../shared/arguments/planned-values";
import { digestValues } from "../../../shared/drift/grant-values";
import { createGuard, getRefusalState } from "../../../shared/guard";
import { findDeployment, type DeployedChild } from "../../../shared/state/find-deployment";
import {
    findWrittenPolicy,
    listPolicies,
    mayBeStackPolicy,
    POLICY_TYPES,
    type PolicyReader,
    type StackPolicy,
} from "../../../shared/state/stack-policies";
import { listAttached, mapRewritten, toDocumentInput } from "../attachments";
import type { CheckContext } from "../context";
import { filterRoles } from "../deployed-access";
import { listDeployedInputs, selectPolicies } from "../rights";
import { listRoles, type FederationSettings } from "../schema";
import { listEndangered, locksOut } from "./stranded-roles";

const FEDERATION_TYPE = "portcullis:index:FederatedCredentials";
/** The component, or another of its policies, may itself wait for what is held. */
const MAX_WAIT_MS = 15_000;
const LATE = `Policies that were not known after ${MAX_WAIT_MS / 1_000} seconds count as they are deployed`;

/** Throws a refusal. Returns false if the component cannot decide in time. */
type Review = (outcome: string) => Promise<boolean>;

const getRun = oncePerRun(() => ({
    /** The documents that this run writes. */
    written: new Array<StackPolicy>(),
    /** Those of them whose outputs wait for a review. */
    held: new Array<StackPolicy>(),
    /** By the component's name. */
    getReview: memoize(() => Promise.withResolvers<Review>()),
}));

/** A program may send a policy to the engine long before it declares the component. */
function watchPolicies(monitor?: object): void {
    const isUpdate = (): boolean => canRunProviders() && !pulumi.runtime.isDryRun();
    delayRegistrations(
        (request) => (POLICY_TYPES.has(request.getType()) && isUpdate() ? holdPolicy(request) : undefined),
        monitor,
    );
}
watchPolicies();
const watchMocks = oncePerRun(() => {
    if (hasTestingMocks()) watchPolicies(pulumi.runtime.getMonitor());
});

async function holdPolicy(request: Parameters<typeof findWrittenPolicy>[1]): Promise<void> {
    const [state, { written, held, getReview }] = [await readStackState(), getRun()];
    const resources = "resources" in state ? state.resources : [];
    const stored = listPolicies(resources);
    const policy = findWrittenPolicy(stored, request);
    const last = stored.find(({ arn }) => arn === policy.arn);
    if (!policy.isDeletedFirst && digestValues(last?.document) === digestValues(policy.document)) return;
    written.push(policy);
    if (policy.arn === undefined) return;
    // The other policies that the program has declared at the same time.
    await sleep(0);
    const subject = `The policy "${parseUrn(policy.urn).name}"`;
    for (const { urn, name, outputs } of resources.filter(({ type }) => type === FEDERATION_TYPE)) {
        const found = findDeployment(state, { urn, outputs, aliasUrns: [] });
        const children = found.status === "found" ? found.children : [];
        const roles = listAttached(children).filter(({ arn }) => arn === policy.arn);
        // If the name stays, the creation then fails, and the roles keep the old policy.
        if (policy.isDeletedFirst && roles.length > 0)
            request.setDeletebeforereplace(false).setDeletebeforereplacedefined(true);
        if (roles.every(({ role }) => listEndangered(children, String(role), stored, written).length === 0))
            continue;
        held.push(policy);
        const review = await waitAtMost(getReview(name).promise);
        const hasPassed = (await review?.(`${subject} is unchanged`)) ?? false;
        // The run is about to fail.
        if (getRefusalState().isRefused) return new Promise(() => undefined);
        const stack = pulumi.runtime.getStackResource();
        if (hasPassed || stack === undefined || !locksOut(children, stored, written)) continue;
        const error = new PortcullisError({
            code: "Lockout",
            problem: `${subject} is unchanged, because its new document would lock out the role that deploys, or every role of "${name}". The component cannot check that, because it waits for the policy or has left the program.`,
            remedy: `Take the policy out of the component's ${quoteArgument("dependsOn")}. The update then checks the change, and says how to confirm it.`,
        });
        await createGuard(name, stack)(() => Promise.reject(error));
    }
}

/** Lets held policies ask the component. Returns what a role must wait for before it gets another boundary. */
export function reviewEarlyWrites(
    { name, readChildren }: CheckContext,
    args: FederationSettings,
    reader: PolicyReader,
    passed: AccessCheck["passed"],
): (role: string) => Promise<unknown> {
    if (!canRunProviders() || pulumi.runtime.isDryRun()) return () => Promise.resolve();
    watchMocks();
    const { written, held, getReview } = getRun();
    const byRole = Object.fromEntries(
        listRoles(args.roles).map((role) => [role.name, selectPolicies(role, args)]),
    );
    const review: Review = async (outcome) => {
        const check = await waitAtMost(passed);
        if (check === undefined) return args.allowLockout !== undefined;
        const settled = new Set<unknown>();
        const inputs = Object.values(byRole)
            .flatMap(({ managed, inline, boundary }) => [
                ...Object.values(managed),
                ...Object.values(inline),
                boundary,
            ])
            .filter((input) => !held.some((policy) => isDerived(input, policy)));
        const found = inputs.map(async (input) => {
            await resolvePlanned(input);
            settled.add(input);
        });
        const isLate = (await waitAtMost(Promise.all(found))) === undefined;
        const [children, stored] = await Promise.all([readChildren(), reader.listStored()]);
        const roles = mapValues(byRole, (policies, role) => ({
            ...policies,
            ...foreseePolicies(policies, settled, children, role, stored),
        }));
        const rights = { roles, rewritten: mapRewritten(stored, written), isPending: true };
        await check.reviewRights(rights, isLate ? `${outcome}. ${LATE}` : outcome);
        return true;
    };
    getReview(name).resolve(review);
    return async (role) => {
        const { boundary } = byRole[role] ?? {};
        if (!mayBeStackPolicy(boundary)) return;
        const [{ all: arn }, children] = await Promise.all([resolvePlanned(boundary), readChildren()]);
        const deployed = filterRoles(children).find(({ suffix }) => suffix === role);
        if (deployed === undefined || deployed.outputs.permissionsBoundary === arn) return;
        written.push(...(await reader.findRegistered(boundary)));
        if (listEndangered(children, role, await reader.listStored(), written, { boundary: arn }).length > 0)
            await review(`The role "${role}" is unchanged`);
    };
}

/** Returns a role's policies as far as they are known. The deployed ones stand in for the others, and stay meanwhile. */
function foreseePolicies(
    { managed, inline, boundary }: ReturnType<typeof selectPolicies>,
    settled: ReadonlySet<unknown>,
    children: readonly DeployedChild[],
    role: string,
    stored: readonly StackPolicy[],
): object {
    const { written } = getRun();
    const complete = (inputs: readonly unknown[], output: string): unknown[] => {
        const known = inputs.filter((input) => isPlain(input) || settled.has(input));
        return known.length < inputs.length
            ? [...known, ...listDeployedInputs(children, role, output)]
            : known;
    };
    const findDocument = async (input: unknown): Promise<unknown> => {
        const { all, hasSecrets } = await resolvePlanned(input);
        const policy = [...stored, ...written].findLast((each) =>
            each.arn === undefined ? isDerived(input, each) : typeof all === "string" && each.arn === all,
        );
        return toDocumentInput(policy && { ...policy, isSecret: policy.isSecret || hasSecrets });
    };
    const arns = Object.fromEntries(complete(Object.values(managed), "policyArn").entries());
    const [limit] = complete([boundary], "permissionsBoundary");
    return {
        managed: arns,
        inline: Object.fromEntries(complete(Object.values(inline), "policy").entries()),
        boundary: limit,
        documents: { managed: mapValues(arns, findDocument), boundary: findDocument(limit) },
    };
}

function isDerived(input: unknown, { urn }: StackPolicy): boolean {
    return listSourceNames(input).includes(parseUrn(urn).name);
}

async function waitAtMost<T>(promise: Promise<T>): Promise<T | undefined> {
    const timer = new AbortController();
    try {
        return await Promise.race([promise, sleep(MAX_WAIT_MS, undefined, { signal: timer.signal })]);
    } finally {
        timer.abort();
    }
}
