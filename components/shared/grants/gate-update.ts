/** Follows one update of a gate's grants: stores the attempt before the first write, and checks those of the last. */
import { setImmediate as nextTurn } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders, getFullStackName, hasRealEngine } from "../../../provider/engine/classes/engine";
import { mayGoWithoutState, WITHOUT_STATE } from "../../../provider/engine/engine-names";
import type { Attempt } from "../../../provider/shared/access/attempt";
import { disagreementError } from "../../../provider/shared/text/disagreement";
import { PortcullisError } from "../../../provider/shared/errors";
import { nameComponent } from "../../../provider/shared/text/naming";
import type { Context } from "../children/context";
import { digestInputs } from "./digests";
import { findDeployed, isGrant, type Grant, type Grants } from "./grants";
import type { GrantWrites } from "./writes";
import { withoutStackTraces } from "../pulumi/stack-traces";
import { report } from "../pulumi/warn";
import { AccessAttempt, completeAttempt, type Baseline } from "./attempt";
import { addDropped, readLastUpdate, type LastUpdate } from "./last-update";
import type { Examined } from "./left-out";
import { describeWrite, isRelabelled, listChanges, mergeWrites } from "./planned-writes";
import { connectServices, type FindKind, type Services } from "./services";
import { findLeftovers, findStaleGrants } from "./unfinished";

interface Plan {
    readonly attempt: Attempt;
    readonly baseline: Baseline;
    /** Whether the deployment will have the same inputs as this run. */
    readonly isKnown: boolean;
}

export class GateUpdate {
    public readonly attempt: AccessAttempt | undefined;
    public readonly last: Promise<LastUpdate>;
    /** Set once a change has passed. */
    public plan: Plan | undefined;
    #isWriting = false;
    #stored: Promise<number> | undefined;
    #repeatable: Promise<void> | undefined;

    constructor(
        private readonly context: Omit<Context, "tags">,
        private readonly grants: Grants,
        private readonly writes: GrantWrites,
        private readonly services: Services,
    ) {
        this.attempt = canRunProviders() ? new (withoutStackTraces(AccessAttempt))(context) : undefined;
        this.last = context.guard(() => readLastUpdate(context, this.attempt?.readLast()));
    }

    /** Resolves once the engine may have the grant. An unchanged one waits for nothing. */
    public async release(grant: Grant): Promise<void> {
        if (!hasRealEngine()) return;
        const [last, inputs] = await Promise.all([this.last, digestInputs(grant)]);
        const isNew = findDeployed(grant, last.children) === undefined;
        const changes = listChanges(grant, inputs, last, this.writes.findRefreshed(grant));
        if (isNew ? !isGrant(grant.type) : changes.length === 0) return;
        if (isNew && isRelabelled(grant, inputs, last.children, await this.grants.listNames())) return;
        this.#isWriting = true;
        // A setting may be written before the verdict, which may depend on it.
        if (!pulumi.runtime.isDryRun() && this.plan !== undefined) await this.store();
        if (findDeployed(grant, last.pending)?.created[0] !== undefined)
            await (this.#repeatable ??= this.context.guard(() => this.#assertRepeatable(last)));
    }

    /** Only the first call stores anything. Returns the attempt's number, which a preview may not know. */
    public async store(): Promise<number | undefined> {
        const number = await (this.#stored ??= this.#store());
        return this.#isWriting && pulumi.runtime.isDryRun() ? undefined : number;
    }

    /** Returns why the update must not finish, if the service disagrees with the state. Call it after all steps. */
    public async findDisagreement(examined: readonly Examined[]): Promise<string | undefined> {
        const { kind, name, parent } = this.context;
        if (!hasRealEngine()) return undefined;
        const last = addDropped(await this.last, this.grants.listOwn());
        if (last.pending.length === 0 || mayGoWithoutState()) return undefined;
        const findKind = this.#connect();
        try {
            const [stale, leftovers] = await Promise.all([
                findStaleGrants(this.context, last, examined, this.writes, findKind),
                findLeftovers(this.context, last.pending, examined, findKind),
            ]);
            if (stale.length + leftovers.length === 0) return undefined;
            return disagreementError(name, getFullStackName(), stale, leftovers).message;
        } catch (error) {
            const unknown = "what the last update, which did not finish, has written to the service";
            if (!pulumi.runtime.isDryRun())
                return new PortcullisError({
                    code: "ServiceError",
                    problem: `"${name}" could not look up ${unknown}: ${String(error)}\n`,
                    remedy: `Try again. To go on without an answer, set ${WITHOUT_STATE}=1 for one run.`,
                }).message;
            // A preview may lack the credentials. The update asks again.
            report({ title: nameComponent(kind, name), unknown: [unknown] }, parent);
            return undefined;
        }
    }

    async #store(): Promise<number> {
        if (this.plan === undefined) throw new Error("No change has passed the check.");
        const [last, isPreview] = [await this.last, pulumi.runtime.isDryRun()];
        const findKind = this.#connect();
        const described = (this.#isWriting && !isPreview ? this.grants.listOwn() : []).map(async (grant) => {
            return (await describeWrite(grant, last, findKind, this.writes.findRefreshed(grant))) ?? [];
        });
        const writes = mergeWrites(last.pending, (await Promise.all(described)).flat());
        const { attempt, baseline, isKnown } = this.plan;
        const complete = hasRealEngine() ? completeAttempt(attempt, writes, baseline) : attempt;
        this.attempt?.store(complete, isKnown && !(isPreview && this.#isWriting));
        // The SDK sends the outputs, and does not say when.
        await nextTurn();
        return complete.number;
    }

    /** The provider would fail on an object that cannot be created twice, without a word of how it came to be there. */
    async #assertRepeatable({ pending }: LastUpdate): Promise<void> {
        const findKind = this.#connect();
        const areUnique = await Promise.all(
            pending.map(async ({ type }) => (await findKind(type))?.isUnique),
        );
        const unique = pending.filter((_write, index) => areUnique[index]);
        const leftovers = await findLeftovers(this.context, unique, [], findKind).catch(() => []);
        if (leftovers.length > 0)
            throw disagreementError(this.context.name, getFullStackName(), [], leftovers);
    }

    #connect(): FindKind {
        return connectServices(this.services, this.context.parent, this.grants.listOwn());
    }
}
