/** Holds each new Kubernetes child of a component back until the cluster shows that its names are free (docs/adr/0061). */
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { readStackState } from "../../../provider/engine/classes/stack-state";
import { isInlineProgram } from "../../../provider/engine/classes/engine";
import { checkExistence, getMocks } from "../../../provider/engine/classes/internals";
import { PortcullisError } from "../../../provider/shared/errors";
import { memoize } from "../../../provider/shared/memo";
import { nameArgument } from "../../../provider/shared/text/naming";
import { formatTruncatedList } from "../../../provider/shared/text/shorten";
import { resolvePlanned } from "../arguments/planned-values";
import { waitForCheck } from "../pulumi/chain";
import type { DeployedContext } from "../children/context";
import { readLastOutputs } from "../state/read-state";
import { warnNow } from "../pulumi/warn";
import { coversClaim, listClaims, type Claim } from "./claims";
import { findConflict, judgeUnseen, OVERWRITE_VARIABLE, type Conflict, type LiveObject } from "./conflicts";
import { listObjects, type Listing } from "./kubectl";

const settingField = z.coerce
    .string()
    .refine((text) => text !== pulumi.runtime.unknownValue)
    .default("");
const settingsSchema = z.object({
    kubeconfig: settingField,
    context: settingField,
    cluster: settingField,
    renderYamlToDirectory: settingField,
    upsertExistingObjects: settingField,
});

interface Cluster {
    readonly upserts: boolean;
    list(...query: string[]): Promise<Listing>;
}

/** Returns a transformation for the component's children. Under mocks it does nothing: a test must reach no cluster. */
export function createClusterCheck(
    component: pulumi.Resource,
    context: DeployedContext,
    isProtected: () => boolean,
): pulumi.ResourceTransformation {
    const clusters = new Map<pulumi.Resource | undefined, Promise<Cluster | undefined>>();
    const inspections: Promise<readonly Conflict[]>[] = [];
    let deployedClaims: Promise<readonly Claim[] | undefined> | undefined;
    const check = async (child: pulumi.ResourceTransformationArgs): Promise<void> => {
        const { resource, type, name, props, opts } = child;
        const deployed = await (deployedClaims ??= readDeployedClaims());
        const provider = resource.getProvider(type);
        if (!clusters.has(provider)) clusters.set(provider, openCluster(provider));
        const cluster = await clusters.get(provider);
        if (deployed === undefined) return;
        if (cluster === undefined) {
            if (isProtected()) await rejectSwitchToFiles(context, name, provider);
            return;
        }
        const started = listClaims(type, (await resolvePlanned(props)).all)
            .filter((claim) => !deployed.some((each) => coversClaim(each, claim)))
            .map((claim) => inspectClaim(cluster, claim, { provider, version: opts.version }));
        inspections.push(...started);
        // Waiting for the siblings too names them in one error, and keeps a Role from being created for a refused account.
        for (const { isRefused, message } of (await Promise.all(started)).flat())
            if (!isRefused) warnNow(message, component);
        const refusals = (await Promise.all(inspections)).flat().filter(({ isRefused }) => isRefused);
        if (refusals.length === 0) return;
        await context.guard(() => {
            throw new PortcullisError({
                code: "InvalidConfiguration",
                problem: `${context.kind} "${context.name}" is refused, because it may write objects that it did not create:`,
                remedy: formatTruncatedList(refusals, ({ message }) => message)
                    .map((text) => `  - ${text}`)
                    .join("\n"),
            });
        });
    };
    return (child) => {
        const { type, name, props } = child;
        const opts: pulumi.CustomResourceOptions = child.opts;
        const isOwn =
            type.startsWith("kubernetes:") && !type.endsWith("Patch") && name.startsWith(`${context.name}-`);
        if (!isOwn || getMocks() !== undefined || (opts.import ?? opts.id) !== undefined) return undefined;
        return { props, opts: { ...opts, dependsOn: waitForCheck(check(child), opts.dependsOn) } };
    };
}

/** A provider that starts to render replaces its objects, and so deletes them. Only an object in a cluster has a uid. */
async function rejectSwitchToFiles(
    context: DeployedContext,
    name: string,
    provider?: pulumi.Resource,
): Promise<void> {
    if (((await readSettings(provider))?.renderYamlToDirectory ?? "") === "") return;
    const child = (await context.readChildren()).find(({ suffix }) => `${context.name}-${suffix}` === name);
    if (!z.object({ uid: z.string() }).safeParse(child?.outputs.metadata).success) return;
    await context.guard(() => {
        throw new PortcullisError({
            code: "InvalidConfiguration",
            problem: `${context.kind} "${context.name}" is deployed in a cluster, but its provider now renders files, so the update would delete its objects from the cluster.`,
            remedy: `Keep the provider of the cluster. To accept the outage until the files are applied, set ${nameArgument("deletionProtection", "false")}.`,
        });
    });
}

async function readDeployedClaims(): Promise<readonly Claim[] | undefined> {
    const state = await readStackState();
    if (!("resources" in state)) return undefined;
    return state.resources.flatMap(({ type, outputs }) => listClaims(type, outputs));
}

/** Returns undefined if a preview does not know one of the provider's settings. */
async function readSettings(
    provider: pulumi.Resource | undefined,
): Promise<z.infer<typeof settingsSchema> | undefined> {
    const config = pulumi.runtime.allConfig();
    const given =
        provider === undefined
            ? Object.fromEntries(
                  Object.keys(settingsSchema.shape).map((key) => [key, config[`kubernetes:${key}`]]),
              )
            : await readLastOutputs(provider);
    return settingsSchema.safeParse(given).data;
}

/** Returns undefined under mocks, if the provider only renders files, or if a preview does not know its cluster. */
export async function openCluster(provider: pulumi.Resource | undefined): Promise<Cluster | undefined> {
    if (getMocks() !== undefined) return undefined;
    const settings = await readSettings(provider);
    if (settings?.renderYamlToDirectory !== "") return undefined;
    // An inline program does not have the engine's environment, so its own KUBECONFIG may be for another cluster.
    const isInline = isInlineProgram();
    const list = memoize((query): Promise<Listing> =>
        isInline && settings.kubeconfig === ""
            ? Promise.resolve({ problem: "the provider of this inline program has no `kubeconfig`" })
            : listObjects(settings, query.split("\n")),
    );
    return {
        upserts: readUpsertSetting(settings.upsertExistingObjects),
        list: (...query) => list(query.join("\n")),
    };
}

function readUpsertSetting(setting: string): boolean {
    return (setting || process.env.PULUMI_K8S_UPSERT_EXISTING_OBJECTS) === "true";
}

/** Checks whether the component's Kubernetes provider takes existing objects over. */
export async function isUpserting(component: pulumi.ComponentResource): Promise<boolean> {
    const cluster = await openCluster(component.getProvider("kubernetes:index:Provider"));
    return cluster?.upserts ?? readUpsertSetting("");
}

/** Asks kubectl, which also sees who has written an object, and otherwise the provider. */
async function inspectClaim(
    cluster: Cluster,
    claim: Claim,
    opts: pulumi.ResourceOptions,
): Promise<Conflict[]> {
    const found = await findClaimed(cluster, claim);
    if ("objects" in found)
        return found.objects.flatMap((live) => findConflict(claim, live, cluster.upserts) ?? []);
    const { writer, kind, name, namespace } = claim;
    // Helm and the provider refuse a taken name themselves.
    if (writer === "helm" || (writer === "provider" && !cluster.upserts)) return [];
    const inputs = { apiVersion: "v1", kind, metadata: { name, namespace } };
    const exists =
        writer === "provider" || namespace === undefined
            ? undefined
            : await checkExistence(`kubernetes:core/v1:${kind}`, `${namespace}/${name}`, inputs, opts);
    const accepted = process.env[OVERWRITE_VARIABLE]?.split(",") ?? [];
    return judgeUnseen(claim, { ...found, exists, accepted, isPreview: pulumi.runtime.isDryRun() });
}

/** Lists a whole kind where it can, so that many objects need one process. */
async function findClaimed(cluster: Cluster, claim: Claim): Promise<Listing> {
    const { writer, kind, group, name, namespace = "", labels = [] } = claim;
    const query = [group === "" ? kind : `${kind}.${group}`, `--namespace=${namespace}`];
    if (writer === "helm")
        return filterListing(
            await cluster.list(...query, `--selector=owner=helm,name=${name}`),
            (_, index) => index === 0,
        );
    if (writer !== "trust-manager")
        return filterListing(await cluster.list(...query), (live) => live.name === name);
    const all = await cluster.list(kind, "--all-namespaces", `--field-selector=metadata.name=${name}`);
    const found = filterListing(all, (live) => namespace === "" || live.namespace === namespace);
    if ("problem" in found || found.objects.length === 0 || labels.length === 0) return found;
    const selected = await cluster.list("Namespace", `--selector=${labels.join(",")}`);
    if ("problem" in selected) return selected;
    return filterListing(found, (live) => selected.objects.some((other) => other.name === live.namespace));
}

function filterListing(listing: Listing, keep: (live: LiveObject, index: number) => boolean): Listing {
    return "problem" in listing ? listing : { objects: listing.objects.filter(keep) };
}
