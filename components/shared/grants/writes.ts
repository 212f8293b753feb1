/**
 * Learns from resource hooks which grants the engine writes, and what they are before that. Nothing else shows a program
 * the refresh of a preview, or one with `--run-program`: the stored state lacks it (docs/adr/0083).
 */
import { AsyncResource } from "node:async_hooks";
import * as pulumi from "@pulumi/pulumi";
import { hasRealEngine, oncePerRun } from "../../../provider/engine/classes/engine";
import { getProperty } from "../../../provider/engine/inputs";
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
const getHookCounts = oncePerRun(() => new Map<string, number>());

export class GrantWrites {
    /** Undefined for a grant that is created. */
    readonly #before = new Map<Grant, Refreshed | undefined>();
    readonly #grants = new Map<string, Grant>();
    #hook: pulumi.ResourceHook | undefined;
    /** Runs before the engine writes a grant, or plans to, and stops it by rejecting. */
    public beforeWrite: ((grant: Grant) => Promise<void>) | undefined;

    /** Returns the grant's options with the hooks. */
    public watch(grant: Grant, opts: pulumi.ResourceOptions): pulumi.ResourceOptions {
        if (!hasRealEngine()) return opts;
        this.#grants.set(`${grant.type} ${grant.name}`, grant);
        this.#hook ??= new pulumi.ResourceHook(
            nameHook(grant.name),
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

    public isCreated(grant: Grant): boolean {
        return this.#before.has(grant) && this.#before.get(grant) === undefined;
    }

    /** Returns the outputs of a grant that the engine updates, as they were before that. */
    public findRefreshed(grant: Grant): Refreshed["outputs"] | undefined {
        return this.#before.get(grant)?.outputs;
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

    /** Names what no hook gets as refreshed: a configuration that is replaced for no cause. */
    public async listUnseen(children: readonly DeployedChild[]): Promise<string[]> {
        const changes: string[] = [];
        for (const [grant, before] of this.#before) {
            const isReplaced = !before && grant.type.endsWith(":Endpoint") && findDeployed(grant, children);
            if (isReplaced && (await this.#isUncaused(grant, children)))
                changes.push(
                    `what it means to write ${grant.name} again, which may have changed by hand (\`pulumi refresh\` lets a preview without \`--refresh\` compare it)`,
                );
        }
        return changes;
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
        await this.beforeWrite?.(grant);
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

/** The state has the name, so it must be the same in every run. */
function nameHook(child: string): string {
    const count = (getHookCounts().get(child) ?? 0) + 1;
    getHookCounts().set(child, count);
    return `portcullis-${child}-${count}`;
}

/** The SDK hands a hook none of the providers' own properties. */
function digestOutputs({ outputs }: Refreshed): string {
    return digestValues(Object.fromEntries(Object.entries(outputs).filter(([key]) => !key.startsWith("__"))));
}
