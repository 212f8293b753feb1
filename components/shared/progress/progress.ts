/**
 * Stores that an update has begun to write a component's children, and that it has ended. After one that did not end,
 * the state may differ from the services in any property, so the next is refused until a refresh (docs/adr/0052).
 */
import { randomUUID } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import { fetchResource, transformLast } from "../../../provider/engine/classes/internals";
import { getFullStackName } from "../../../provider/engine/classes/engine";
import { LeftoverCheck } from "../../../provider/engine/classes/leftover-check";
import { givesAccess } from "../../../provider/engine/state/leftovers";
import { lookUpRefresh, storeProgress } from "../../../provider/engine/classes/refusal";
import { isInState } from "../../../provider/engine/classes/stack-state";
import {
    ANCHOR_TYPE,
    ATTEMPT_TYPE,
    countComponents,
    identifyChild,
    mayGoWithoutState,
    WITHOUT_STATE,
} from "../../../provider/engine/engine-names";
import {
    formatRefreshCommand,
    hidesFailedWrite,
    listUnfinished,
    trustsState,
    type ProgressEntry,
} from "../../../provider/engine/progress";
import { PortcullisError } from "../../../provider/shared/errors";
import { announce } from "../../../provider/engine/classes/announce";
import { resolveUrn, valueIfKnown } from "../arguments/plain-values";
import { addDependencies } from "../chain";
import { getRefusalState, type Guard } from "../guard";
import { Leftovers } from "./leftovers";
import { resolveInput, type Child } from "../owners/holders";
import { warn } from "../warn";
import type { DeployedChild } from "../state/find-deployment";
import type { DeploymentReader } from "../state/last-deployment";

/** A start entry, the children that wait for it, and the end entry. */
interface Pair {
    /** The start entry, as a dependency. Empty if the component is not in the state. */
    readonly start: Promise<readonly pulumi.Resource[]>;
    /** Resolves once the start is stored. */
    readonly storeStart: () => Promise<unknown>;
    /** Only the first call has an effect. Without `deletions`, the update counts as unfinished. */
    readonly storeEnd: (deletions?: readonly string[]) => Promise<unknown>;
    /** For each child that was handed to the engine: whether it has succeeded. */
    readonly writes: Promise<boolean>[];
}

export class Progress {
    private checked: Promise<void> | undefined;
    private readonly run = randomUUID();
    private readonly declared: pulumi.Resource[] = [];
    /** These and the objects that it only reads, by `identifyChild`, which stays the same if an alias moves them. */
    private readonly declaredIds = new Set<string>();
    private readonly pairs: Pair[] = [];
    /** The anchor that the state has, or is about to get, and the declared one. Both are by `identifyChild`. */
    private readonly anchor: { expected?: string | undefined; declared?: string } = {};
    /** Whether this update runs without the refresh that it needs, so that the next one still needs it. */
    private isStale = false;
    private open: Pair | undefined;
    private leftoverCheck: pulumi.Resource | undefined;
    private readonly stack = `${pulumi.getOrganization()}/${pulumi.getStack()}`.replace(
        /^organization\//,
        "",
    );
    private readonly leftovers = new Leftovers(this.stack);

    /** @param onEnd receives the end entries, which a refused `destroy` must spare */
    constructor(
        private readonly context: {
            name: string;
            parent: pulumi.Resource;
            guard: Guard;
            listSpared: () => Promise<string[]> | undefined;
        },
        private readonly reader: Pick<DeploymentReader, "readChildren" | "readProgress">,
        private readonly onEnd: (ends: readonly pulumi.Resource[]) => void,
    ) {}

    /** Resolves once the state can be trusted. */
    public check(): Promise<void> {
        return (this.checked ??= this.context.guard(() => this.assertRefreshed()));
    }

    /** Call it from the component's last transformation, for everything below the component. */
    public watch({ resource, type, name, opts }: pulumi.ResourceTransformationArgs): void {
        this.declaredIds.add(identifyChild({ type, name }));
        if (type === ANCHOR_TYPE && opts.parent === this.context.parent)
            this.anchor.declared = identifyChild({ type, name });
        if (opts.id !== undefined || type === ANCHOR_TYPE) return;
        this.declared.push(resource);
        // A child of nested components is watched by the innermost.
        if (!trustsState(type) || watched.has(resource)) return;
        watched.add(resource);
        const pair = (this.open ??= this.declarePair());
        const leftoverCheck = givesAccess(type) && (this.leftoverCheck ??= this.declareCheck(pair));
        transformLast(resource, (child) => {
            this.leftovers.watch(child);
            // The dependency also makes `destroy` delete the start after the children.
            const start = this.release(child, resource, pair)
                .then(async () => leftoverCheck && resolveUrn(leftoverCheck.urn))
                .then(() => pair.start);
            const dependsOn = addDependencies(child.opts.dependsOn, start);
            return { props: child.props, opts: { ...child.opts, dependsOn } };
        });
    }

    private async assertRefreshed(): Promise<void> {
        const { name, parent } = this.context;
        const [children, entries] = await Promise.all([
            this.reader.readChildren(),
            this.reader.readProgress(),
        ]);
        const findUnfinished = (reads: readonly string[] = []) =>
            listUnfinished(
                entries,
                new Set(children.filter(({ urn }) => !reads.includes(urn)).map(identifyChild)),
            );
        // Releases up to 0.6.0 stored no entries.
        const isOutdated = entries.length === 0 && (await this.filterWatched(children)).length > 0;
        const isUnfinished = findUnfinished().length > 0;
        this.isStale = isUnfinished && mayGoWithoutState();
        if ((!isUnfinished && !isOutdated) || mayGoWithoutState()) return;
        // Only an export has the ids and the errors, and what `up --refresh` has just read.
        const { refreshed, failed, reads, pendingCreates } = await lookUpRefresh(`${name}:refresh`, parent);
        await this.leftovers.load(pendingCreates, parent, children);
        const needsRefresh =
            // An end cannot tell a read that is declared after it from a child that is to be deleted.
            findUnfinished(reads).some(({ urn }) => !refreshed.includes(urn)) ||
            children.some(({ urn, type }) => hidesFailedWrite(type) && failed.includes(urn)) ||
            (isOutdated && isAheadOfRecord(children));
        if (!needsRefresh) return;
        const problem = `The last update of "${name}" did not finish, so the state may not show what it has written.`;
        const remedy = `Run \`${formatRefreshCommand(this.stack)}\`, without \`--exclude\`, and clear no pending create before that.`;
        announce({ needsRefresh: 1 });
        // A preview does not store its refresh, so it cannot tell whether the update will have one.
        if (pulumi.runtime.isDryRun()) {
            warn(`${problem} An update without a refresh is refused. ${remedy}`, parent);
            return;
        }
        // A state without entries gets one, by which the next update recognises the refresh.
        await this.pairs[0]?.storeStart();
        throw new PortcullisError({
            code: "InvalidConfiguration",
            problem: `${problem} This update has not changed it.`,
            remedy: `${remedy} If a service is down, so that the refresh fails, repair it first in an update with ${WITHOUT_STATE}=1.`,
        });
    }

    /** Resolves once the child may be written. It waits for all else first, so that a refusal knows what is under way. */
    private async release({ props, opts }: Child, child: pulumi.Resource, pair: Pair): Promise<void> {
        await this.check();
        if (pulumi.runtime.isDryRun()) return;
        const [, dependsOn] = await Promise.all([props, opts.dependsOn].map(resolveInput));
        const earlier = [dependsOn, opts.parent, opts.provider].flat(Infinity);
        await resolveInput(earlier.map((each) => (pulumi.Resource.isInstance(each) ? each.urn : undefined)));
        const refusal = getRefusalState();
        // The run is about to fail.
        if (refusal.isRefused) return new Promise(() => undefined);
        if (pair.writes.length === 0)
            refusal.cleanups.push(() => endPair(pair, this.leftovers.areSettled() ? [] : undefined));
        pair.writes.push(hasSucceeded(child));
        await pair.storeStart();
    }

    /** The dependency keeps the start entry in the state while the check fails, in case the component comes back. */
    private declareCheck({ start }: Pair): pulumi.Resource {
        const { name, parent, listSpared } = this.context;
        const args = { stack: getFullStackName(), spared: listSpared() };
        const opts = { parent, protect: false, dependsOn: addDependencies(undefined, start) };
        return new LeftoverCheck(`${name}-leftover-check`, args, opts);
    }

    private declarePair(): Pair {
        const { name, parent } = this.context;
        const number = this.pairs.length + 1;
        // A read below a component that `--target` has kept from being created would make the state invalid.
        const canStore = resolveUrn(parent.urn).then((urn) => pulumi.runtime.isDryRun() || isInState(urn));
        const declare = (kind: ProgressEntry["kind"]) => {
            let store: (entry: ProgressEntry) => void;
            const entry = new Promise<ProgressEntry>((resolve) => (store = resolve));
            const resources = canStore.then((isStored) =>
                isStored ? [storeProgress(`${name}:${kind}-${number}`, entry, parent)] : [],
            );
            const write = async (run: string, deletions: readonly string[] = []) => {
                store({ kind, run, pair: number, deletions: [...deletions], anchor: this.anchor.expected });
                return resolveInput((await resources).map(({ urn }) => urn));
            };
            return { resources, write };
        };
        const [start, end] = [declare("start"), declare("end")];
        const pair: Pair = {
            start: start.resources,
            storeStart: () => start.write(this.run),
            storeEnd: (deletions) =>
                end.write(deletions === undefined || this.isStale ? "" : this.run, deletions),
            writes: [],
        };
        this.pairs.push(pair);
        void end.resources.then(this.onEnd);
        // A saved plan needs the same entries and dependencies in a preview, which stores nothing.
        if (pulumi.runtime.isDryRun()) void pair.storeStart();
        this.waitForChildren(pair).catch(() => Promise.all([pair.storeStart(), pair.storeEnd()]));
        return pair;
    }

    private async waitForChildren(pair: Pair): Promise<void> {
        await this.check();
        const deployed = await this.reader.readChildren();
        const depth = countComponents(await resolveUrn(this.context.parent.urn));
        // A nested component has its own entries and its own anchor.
        const anchors = deployed.filter(
            ({ urn, type }) => type === ANCHOR_TYPE && countComponents(urn) === depth + 1,
        );
        this.anchor.expected = anchors.map(identifyChild)[0];
        let urns: readonly (string | undefined)[] = [];
        // More children may be declared as outputs resolve.
        while (urns.length < this.declared.length)
            urns = await Promise.all(this.declared.map(({ urn }) => valueIfKnown(urn)));
        this.open = undefined;
        await this.context.guard(() => this.leftovers.assertTakenOver());
        // A run with `--target` that skips a new child does not create the anchor.
        const custom = this.declared.filter((child) => pulumi.CustomResource.isInstance(child));
        const ids = await Promise.all(custom.map(({ id }) => valueIfKnown(id)));
        if (ids.every(Boolean)) this.anchor.expected = this.anchor.declared;
        const deletions = (await this.filterWatched(deployed))
            .map(identifyChild)
            .filter((id) => !this.declaredIds.has(id));
        await endPair(pair, deletions);
    }

    /** Leaves out the children of nested components, which have their own entries. */
    private async filterWatched(children: readonly DeployedChild[]): Promise<readonly DeployedChild[]> {
        const depth = countComponents(await resolveUrn(this.context.parent.urn));
        return children.filter(({ urn, type }) => trustsState(type) && countComponents(urn) <= depth);
    }
}

const watched = new WeakSet<pulumi.Resource>();

async function endPair(pair: Pair, deletions: readonly string[] | undefined): Promise<void> {
    const results = await Promise.all(pair.writes);
    await pair.storeEnd(results.includes(false) ? undefined : deletions);
}

/** With `--continue-on-error`, the engine answers for a child that has failed, but does not know it afterwards. */
function hasSucceeded(child: pulumi.Resource): Promise<boolean> {
    return valueIfKnown(child.urn)
        .then((urn = "") => fetchResource(urn))
        .then(
            () => true,
            () => false,
        );
}

/** A gate's attempt is the only sign that a killed update of release 0.6.0 leaves for certain. */
function isAheadOfRecord(children: readonly DeployedChild[]): boolean {
    const attempt = children.find(({ type, suffix }) => type === ATTEMPT_TYPE && suffix === "attempt");
    const record = children.find(({ type, suffix }) => type.endsWith(":AccessRecord") && suffix === "access");
    return (attempt?.outputs.number ?? 0) !== (record?.outputs.attempt ?? 0);
}
