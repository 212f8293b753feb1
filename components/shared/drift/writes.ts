/**
 * Learns from resource hooks which grants the engine writes, and what they are before that. Nothing else shows a program
 * the refresh of a preview, or one with `--run-program`: the stored state lacks it (docs/adr/0083).
 */
import { AsyncResource } from "node:async_hooks";
import * as pulumi from "@pulumi/pulumi";
import { hasRealEngine } from "../../../provider/engine/classes/engine";
import { lookUpIsRefreshed } from "../../../provider/engine/classes/refusal";
import { getProperty } from "../../../provider/engine/inputs";
import { formatItems } from "../../../provider/shared/access/text";
import { digestValues } from "./grant-values";
import { resolvePlanned } from "../arguments/planned-values";
import type { DeployedChild } from "../state/find-deployment";
import { findDeployed, type Grant } from "./grants";

type Refreshed = Pick<DeployedChild, "outputs" | "secretNames" | "secretPaths">;

/** The inputs whose change makes another object of a grant. */
const REPLACING =
    `name path url role roleName backend policyArn canonicalId dataJson type bucket queueUrl function
    clusterName namespace serviceAccount loadBalancerArn securityGroupId referencedSecurityGroupId prefixListId
    cidrIpv4 cidrIpv6 metadata.name metadata.namespace roleRef`.split(/\s+/);

/** No refresh reads an invocation. A configuration in Vault only goes with its mount, but is replaced if it differs. */
const CANNOT_VANISH = /:(Invocation|Endpoint)$/;

/** Hooks need names that are unique in the run, and components of different parents may share theirs. */
let hookCount = 0;

const watched = new WeakSet<pulumi.Resource>();

export function isWatched(resource: pulumi.Resource): boolean {
    return watched.has(resource);
}

export class GrantWrites {
    /** Undefined for a grant that is created. */
    readonly #before = new Map<Grant, Refreshed | undefined>();
    readonly #grants = new Map<string, Grant>();
    #hook: pulumi.ResourceHook | undefined;
    /** Runs before the engine updates a grant, and stops it by rejecting. */
    public beforeUpdate = (): Promise<void> => Promise.resolve();

    /** Returns the grant's options with the hooks. */
    public watch(grant: Grant, opts: pulumi.ResourceOptions): pulumi.ResourceOptions {
        watched.add(grant.resource);
        if (!hasRealEngine()) return opts;
        this.#grants.set(`${grant.type} ${grant.name}`, grant);
        this.#hook ??= new pulumi.ResourceHook(
            `portcullis-${grant.name}-${(hookCount += 1)}`,
            // In an inline program, the SDK calls a hook outside the program's context.
            AsyncResource.bind((args: pulumi.ResourceHookArgs) => this.#note(args)),
            { onDryRun: true },
        );
        const { beforeCreate = [], beforeUpdate = [], ...others } = opts.hooks ?? {};
        const hooks = {
            beforeCreate: [this.#hook, ...beforeCreate],
            beforeUpdate: [this.#hook, ...beforeUpdate],
        };
        return { ...opts, hooks: { ...others, ...hooks } };
    }

    /** Mocks have no hooks, and no refresh that an update could be taken for. */
    public has(grant: Grant): boolean {
        return !hasRealEngine() || this.#before.has(grant);
    }

    public get isAny(): boolean {
        return this.#before.size > 0;
    }

    /** Returns the stored children as the engine has them, or the same list if they do not differ. */
    public async refresh(children: readonly DeployedChild[]): Promise<readonly DeployedChild[]> {
        const changes = new Map<DeployedChild, DeployedChild[]>();
        for (const [grant, before] of this.#before) {
            const stored = findDeployed(grant, children);
            if (stored === undefined) continue;
            if (before === undefined) {
                if (!CANNOT_VANISH.test(grant.type) && (await this.#isUncaused(grant, children)))
                    changes.set(stored, []);
            } else if (digestOutputs(before) !== digestOutputs(stored))
                changes.set(stored, [{ ...stored, ...before }]);
        }
        return changes.size === 0 ? children : children.flatMap((child) => changes.get(child) ?? child);
    }

    /** Names what no hook gets as refreshed: a grant that is deleted, and a configuration that is replaced for no cause. */
    public async listUnseen(
        { name, parent }: { readonly name: string; readonly parent: pulumi.Resource },
        children: readonly DeployedChild[],
        dropped: readonly Pick<Grant, "suffix">[],
    ): Promise<string[]> {
        const changes: string[] = [];
        for (const [grant, before] of this.#before) {
            const isReplaced = !before && grant.type.endsWith(":Endpoint") && findDeployed(grant, children);
            if (isReplaced && (await this.#isUncaused(grant, children)))
                changes.push(`write ${grant.name} again`);
        }
        const names = dropped.map(({ suffix }) => `${name}-${suffix}`);
        const isPreview = hasRealEngine() && pulumi.runtime.isDryRun();
        if (isPreview && names[0] !== undefined && (await lookUpIsRefreshed(`${names[0]}:refreshed`, parent)))
            changes.push(`delete ${formatItems(names)}`);
        return changes.map(
            (change) =>
                `what it means to ${change}, which may have changed by hand (\`pulumi refresh\` lets a preview without \`--refresh\` compare it)`,
        );
    }

    async #note({ type, name, oldOutputs = {} }: pulumi.ResourceHookArgs): Promise<void> {
        const grant = this.#grants.get(`${type} ${name}`);
        if (grant === undefined) return;
        const values = await Promise.all(
            Object.entries<unknown>(oldOutputs).map(async ([key, value]) => ({
                key,
                ...(await resolvePlanned(value)),
            })),
        );
        const outputs = Object.fromEntries(values.map(({ key, all }) => [key, all]));
        const secretNames = values.filter(({ hasSecrets }) => hasSecrets).map(({ key }) => key);
        this.#before.set(
            grant,
            values.length === 0 ? undefined : { outputs, secretNames, secretPaths: secretNames },
        );
        if (values.length > 0) await this.beforeUpdate();
    }

    /** The engine does not tell a creation from a replacement, so this asks whether the program gives no cause for one. */
    async #isUncaused(grant: Grant, children: readonly DeployedChild[]): Promise<boolean> {
        const stored = findDeployed(grant, children);
        const { all: planned } = await resolvePlanned(grant.props);
        const differs = (path: string): boolean => {
            const [value, last] = [planned, stored?.outputs].map((each) =>
                path.split(".").reduce<unknown>(getProperty, each),
            );
            return value !== undefined && digestValues(value) !== digestValues(last);
        };
        if (REPLACING.some(differs)) return false;
        // A role's policies are replaced with it.
        const role = [...this.#before].find(
            ([{ resource }, before]) => resource === grant.opts.parent && !before,
        );
        return role === undefined || this.#isUncaused(role[0], children);
    }
}

/** The SDK hands a hook none of the providers' own properties. */
function digestOutputs({ outputs }: Refreshed): string {
    return digestValues(Object.fromEntries(Object.entries(outputs).filter(([key]) => !key.startsWith("__"))));
}
