/**
 * Implements the NodeRelease resource, which records the image, program and settings that Vault nodes run. When a
 * change will replace the nodes, it warns in the preview and can save a snapshot first.
 */
import { z } from "zod";
import { findChangedProperties } from "../../engine/changes";
import { checkInputs, isKnown } from "../../engine/inputs";
import { UNKNOWN, type Planned, type PlannedInputs, type ResourceType } from "../../engine/resource";
import { SKIP_SNAPSHOT_VARIABLE, type VaultAccess } from "../client/connect";
import { validateInstanceTypes, listInstanceTypeWarnings } from "./instance-types";
import type { ExpectedCluster } from "./snapshot-source";
import {
    saveBeforeUpgrade,
    snapshotSchema,
    verifySnapshotAddress,
    type SnapshotSettings,
} from "./upgrade-snapshot";
import { nameArgument, spellArgument } from "../../shared/text/naming";

const schema = z.object({
    cluster: z.string(),
    nodes: z.int().max(7, { error: "Give 1, 3, 5 or 7." }),
    image: z.string(),
    architecture: z.string(),
    instanceTypes: z.array(z.string()),
    /** Describes the Vault or OpenBao server binary. */
    program: z.string(),
    /** A digest of the nodes' configuration apart from `image` and `program`. */
    content: z.string(),
    /** A value or digest for each setting, used only to name the changed settings in the preview. */
    settings: z.record(z.string(), z.string()).optional(),
    /** How many EC2 instance refreshes have been requested. An increase retries an upgrade. */
    refreshes: z.int().optional(),
    region: z.string(),
    providerRegion: z.string(),
    /** Whether a new release replaces the running nodes. */
    rolling: z.boolean(),
    snapshot: snapshotSchema.optional(),
});
export type NodeReleaseInputs = z.output<typeof schema>;
export type NodeReleaseState = NodeReleaseInputs & ExpectedCluster;
type PlannedRelease = PlannedInputs<NodeReleaseInputs>;

/** The properties whose change replaces every node. */
const RELEASE_KEYS = ["image", "program", "content"] as const;
/** Every input, in the order in which a diff lists them. */
const ALL_KEYS = [...new Set([...RELEASE_KEYS, ...schema.keyof().options])];

/** The Vault client is created lazily: only snapshots need credentials, which may not exist at first. */
export const nodeRelease: ResourceType<NodeReleaseInputs, NodeReleaseState, () => VaultAccess> = {
    token: "vault:NodeRelease",
    schema,

    check(inputs) {
        const checked = checkInputs(schema, inputs, ({ architecture, instanceTypes, ...planned }) => [
            ...(isKnown(architecture) && isKnown<readonly string[]>(instanceTypes)
                ? validateInstanceTypes(architecture, instanceTypes)
                : []),
            ...validateRegion(planned),
        ]);
        const { architecture, instanceTypes } = checked.inputs;
        if (checked.failures.length > 0) return checked;
        const areKnown = isKnown(architecture) && isKnown<readonly string[]>(instanceTypes);
        return {
            ...checked,
            warnings: areKnown ? listInstanceTypeWarnings(architecture, instanceTypes) : [],
        };
    },

    async verify(state, inputs, context) {
        const { snapshot, cluster } = inputs;
        if (snapshot === undefined || !isKnown<SnapshotSettings>(snapshot) || !isKnown<string>(cluster))
            return;
        if (replacesNodes(state, inputs))
            await verifySnapshotAddress(
                withClusterId({ cluster, nodes: state.nodes }, state),
                snapshot,
                context,
            );
    },

    diff(state, inputs) {
        const changed = findChangedProperties(state, inputs, ALL_KEYS);
        return { changed, replaces: [], note: buildUpgradeNote(state, inputs) };
    },

    // The cluster may predate this resource, as after an adoption. Only then does the first deployment start a refresh.
    async create(inputs, context) {
        const { cluster: id, snapshot, rolling, refreshes = 0 } = inputs;
        if (snapshot === undefined || !rolling || refreshes === 0) return { id, state: inputs };
        return { id, state: await saveBeforeUpgrade(inputs, snapshot, context) };
    },
    read: (id, state) => Promise.resolve({ id, state }),

    async update(_id, state, inputs, context) {
        const release = withClusterId(inputs, state);
        if (inputs.snapshot === undefined || !replacesNodes(state, inputs)) return release;
        return saveBeforeUpgrade(release, inputs.snapshot, context);
    },

    delete: () => Promise.resolve(),
};

/** Copies the recorded cluster id to the new release, unless the cluster's name has changed. */
function withClusterId<T extends ExpectedCluster>(release: T, { cluster, clusterId }: ExpectedCluster): T {
    return clusterId === undefined || cluster !== release.cluster ? release : { ...release, clusterId };
}

/** Checks that the existing subnets are in the region where the AWS provider creates everything else. */
function validateRegion({ region, providerRegion }: Pick<PlannedRelease, "region" | "providerRegion">) {
    if (!isKnown(region) || !isKnown(providerRegion) || region === providerRegion) return [];
    const reason = `The subnets are in ${region}, but the AWS provider uses ${providerRegion}. Run \`pulumi config set aws:region ${region}\`, or give the component a provider for ${region}.`;
    return [{ property: "subnets", reason }];
}

function replacesNodes(state: NodeReleaseInputs, inputs: PlannedRelease): boolean {
    const { rolling, refreshes } = inputs;
    const isRetry = typeof refreshes === "number" && refreshes > (state.refreshes ?? 0);
    const isChanged =
        findChangedProperties(state, inputs, RELEASE_KEYS).length > 0 ||
        findRemovedTypes(state, inputs).length > 0;
    return rolling !== false && (isChanged || isRetry);
}

/** Returns the instance types that were removed from the inputs. Nodes that run on them are replaced. */
function findRemovedTypes(state: NodeReleaseInputs, { instanceTypes }: PlannedRelease) {
    if (!isKnown<readonly string[]>(instanceTypes)) return [];
    return state.instanceTypes.filter((type) => !instanceTypes.includes(type));
}

/** Builds the preview note that says which nodes will be replaced, and why. */
function buildUpgradeNote(state: NodeReleaseInputs, inputs: PlannedRelease): string | undefined {
    if (!replacesNodes(state, inputs)) return undefined;
    const versionLines = (["image", "program"] as const).flatMap((property) =>
        state[property] === inputs[property]
            ? []
            : [
                  `  ${spellArgument(property)}: ${state[property]} and ${formatPlannedValue(inputs[property])}`,
              ],
    );
    const changedSettings = findChangedSettings(state, inputs);
    const isSameRelease = findChangedProperties(state, inputs, RELEASE_KEYS).length === 0;
    if (isSameRelease && !changedSettings.includes("subnets")) {
        const removedTypes = findRemovedTypes(state, inputs);
        // With no instance type removed either, this is a retry, which the VaultCluster component reports.
        return removedTypes.length === 0
            ? undefined
            : `Nodes of ${state.cluster} that run on ${removedTypes.join(", ")} will be replaced one by one, except the active node.`;
    }
    // The "binary" setting determines `program`, so omit it if `versionLines` already shows that change.
    const listedSettings = changedSettings.filter(
        (name) => name !== "binary" || state.program === inputs.program,
    );
    const reasons = [
        ...(listedSettings.length === 0 ? [] : [`Changed: ${listedSettings.join(", ")}.`]),
        ...(versionLines.length === 0
            ? []
            : [`Until the last node is replaced, old and new run side by side:\n${versionLines.join("\n")}`]),
    ];
    const explanation =
        reasons.length > 0
            ? reasons.join(" ")
            : "The image and binary stay the same; the nodes get this package's new service and settings.";
    const snapshotAdvice =
        inputs.snapshot === undefined
            ? `Take a snapshot first, or set ${nameArgument("upgrades.snapshotFolder")} to a folder to have one taken.`
            : `A snapshot is taken first, unless ${SKIP_SNAPSHOT_VARIABLE} is set. If that fails, no node is replaced.`;
    return `The ${state.nodes} nodes of ${state.cluster} will be replaced one by one, the active one last. ${explanation}\n${snapshotAdvice}`;
}

/** Lists the settings that were changed, added or removed. The list is empty for a state of 0.2.0, which has none. */
function findChangedSettings(
    { settings: previous }: NodeReleaseInputs,
    { settings }: PlannedRelease,
): string[] {
    if (previous === undefined || settings === undefined || settings === UNKNOWN) return [];
    return Object.keys({ ...previous, ...settings }).filter((name) => settings[name] !== previous[name]);
}

function formatPlannedValue(value: Planned<string>): string {
    return value === UNKNOWN ? "another one" : value;
}
