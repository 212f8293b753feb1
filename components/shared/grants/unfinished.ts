/** Asks the service what has become of the writes of an update that did not finish (docs/adr/0003). */
import * as pulumi from "@pulumi/pulumi";
import { fetchProvider, toProvider } from "../../../provider/engine/classes/internals";
import { hasUnknown } from "../../../provider/engine/inputs";
import type { Write } from "../../../provider/shared/access/attempt";
import type { Leftover, StaleGrant } from "../../../provider/shared/text/disagreement";
import { mapValues } from "../../../provider/shared/group-by";
import { maskArguments } from "../../../provider/shared/text/mask-arguments";
import { resolveUrn } from "../arguments/plain-values";
import { resolvePlanned } from "../arguments/planned-values";
import type { Context } from "../children/context";
import { differsFrom, digestInputs } from "./digests";
import { digestValue } from "./grant-values";
import { findDeployed, resolveInputs, type Grant } from "./grants";
import type { GrantWrites } from "./writes";
import { readRegisteredOutputs } from "../state/read-state";
import type { LastUpdate } from "./last-update";
import type { Examined } from "./left-out";
import { isSameObject, type FindKind, type GrantKind, type Properties } from "./services";

type LookupContext = Pick<Context, "name" | "parent" | "readResources">;

/** A grant's outputs around this run's step, and the digests of its inputs. */
interface States {
    readonly before: Properties;
    readonly after: Properties;
    readonly inputs?: Readonly<Record<string, string | undefined>>;
}

/**
 * Compares the service with the grants as the engine has them after this run's steps. So a refresh of any kind counts,
 * and so does a write that this run has repeated.
 */
export async function findStaleGrants(
    context: LookupContext,
    { pending, children }: LastUpdate,
    examined: readonly Examined[],
    writes: GrantWrites,
    findKind: FindKind,
): Promise<StaleGrant[]> {
    const found = examined.map(async ({ grant, outputs }) => {
        const [write, deployed] = [findDeployed(grant, pending), findDeployed(grant, children)];
        if (!write || !deployed || !outputs || writes.isCreated(grant)) return [];
        const before = writes.findRefreshed(grant) ?? outputs;
        const states = { before, after: outputs, inputs: await digestInputs(grant) };
        const read = () => readAgain(context, grant, before);
        const properties = await compareWithService(write, states, await findKind(grant.type), read);
        if (properties === undefined) return [];
        // A preview does not store a new name.
        const urn = pulumi.runtime.isDryRun() ? deployed.urn : await resolveUrn(grant.resource.urn);
        return { urn, properties, provider: await findProviderWithSecrets(grant) };
    });
    return (await Promise.all(found)).flat();
}

async function findProviderWithSecrets({ resource }: Grant): Promise<string | undefined> {
    const urn = (await fetchProvider(await resolveUrn(resource.urn)))?.replace(/::[^:]*$/, "");
    return urn !== undefined && (await readRegisteredOutputs(urn)).secretNames?.length ? urn : undefined;
}

/**
 * Returns the properties that the service has otherwise, none if the object is gone, and undefined if both agree.
 * @param read returns the outputs that a refresh would store. It shows in the log, so a function's answer comes first.
 */
export async function compareWithService(
    write: Write,
    { before, after, inputs = {} }: States,
    kind: GrantKind | undefined,
    read: () => Promise<Properties>,
): Promise<readonly string[] | undefined> {
    // A failed write leaves its values in the state. Vault's provider then takes them for written, and reads the old ones.
    const unwritten = write.properties.filter(
        (key) =>
            inputs[key] === digestValue(before[key]) &&
            !hasUnknown(after[key]) &&
            differsFrom(inputs[key], after[key]),
    );
    if (unwritten.length > 0) return unwritten;
    const kept = write.properties.filter((key) => digestValue(before[key]) === digestValue(after[key]));
    if (kept.length === 0 && write.properties.length > 0) return undefined;
    const listDifferent = (live: Properties): string[] =>
        kept.filter((key) => !hasUnknown(live[key]) && digestValue(live[key]) !== digestValue(before[key]));
    const found = await kind?.find(before, "");
    if (found?.length === 0) return [];
    const live = found?.[0]?.properties ?? {};
    if (kept.every((key) => key in live) && listDifferent(live).length === 0) return undefined;
    const different = listDifferent(await read());
    return different.length > 0 ? different : undefined;
}

/** The copy is secret, as the grant's values may be. Its name has a colon, which no child's has. */
async function readAgain(
    { name, parent }: LookupContext,
    grant: Grant,
    outputs: Properties,
): Promise<Properties> {
    const provider = await fetchProvider(await resolveUrn(grant.resource.urn));
    const { id: _id, urn: _urn, ...state } = outputs;
    const copy = new Lookup(grant.type, `${name}:lookup-${grant.suffix}`, state, {
        parent,
        id: (await resolvePlanned(grant.resource.id)).all as string,
        additionalSecretOutputs: Object.keys(state),
        ...(provider !== undefined && { provider: toProvider(provider) }),
    });
    const { all } = await resolvePlanned(mapValues(state, (_value, key): unknown => Reflect.get(copy, key)));
    // The cast is safe: the object is plain, so only its properties can be unknown.
    return all as Properties;
}

class Lookup extends pulumi.CustomResource {
    constructor(type: string, name: string, state: Properties, opts: pulumi.CustomResourceOptions) {
        super(
            type,
            name,
            mapValues(state, (value) => pulumi.secret(value)),
            opts,
        );
    }
}

/**
 * Finds the objects that an unfinished update has created, and that no resource holds.
 * @param examined the grants of this run, which take an object over by writing it again
 */
export async function findLeftovers(
    { readResources }: Pick<LookupContext, "readResources">,
    pending: readonly Write[],
    examined: readonly Pick<Examined, "grant" | "outputs">[],
    findKind: FindKind,
): Promise<Leftover[]> {
    const creates = pending.flatMap(({ type, created }) => created.map((each) => ({ ...each, type })));
    const found = creates.map(async ({ type, ...created }) => {
        const kind = await findKind(type);
        if (kind === undefined) return [];
        const declared = examined
            .filter(({ grant }) => grant.type === type)
            .map(async ({ grant, outputs = {} }) => {
                const inputs = await resolveInputs(grant, kind.naming);
                // With a generated name, each create makes another object.
                return kind.naming.includes("name") && inputs.name === undefined ? outputs : inputs;
            });
        const holders = [
            ...(await readResources(type)).map(({ outputs }) => outputs),
            ...(await Promise.all(declared)),
        ];
        if (holders.some((holder) => isSameObject(kind, holder, created.values))) return [];
        return ((await kind.find(created.values, created.child)) ?? []).flatMap(
            ({ properties, remove = "" }) => {
                const isHeld = (holder: Properties): boolean =>
                    isSameObject(kind, holder, properties) ||
                    (holder.id !== undefined && holder.id === properties.id);
                // Somebody may have created a role of that name since.
                const isOthers =
                    created.trust !== undefined && created.trust !== digestValue(properties.assumeRolePolicy);
                return isOthers || holders.some(isHeld)
                    ? []
                    : { child: created.child, remove: maskArguments(remove, created.secrets) };
            },
        );
    });
    return (await Promise.all(found)).flat();
}
