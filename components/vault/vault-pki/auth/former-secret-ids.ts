/** Warns when an update gives an AppRole a new secret id, because Vault goes on accepting the former ones. */
import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "../../../shared/arguments/plain-values";
import type { ReadChildren } from "../../../shared/state/find-deployment";
import type { PkiContext } from "../context";
import { buildAppRolePath } from "../existing/objects";
import type { AppRoleSettings } from "../settings";
import { buildSecretIdFields, getAppRoleSuffix, type AppRoleAccess } from "./app-role";

/** @param movesMount whether a new `authMount` moves the auth method, which takes its secret ids along */
export async function warnOfFormerSecretIds(
    { path, roleName, secretIdAccessor }: AppRoleAccess,
    { property, settings, movesMount }: { property: string; settings: AppRoleSettings; movesMount: boolean },
    {
        readChildren,
        lookups,
        lastUpdate,
        namespace,
        warn,
    }: PkiContext & { readonly readChildren: ReadChildren },
): Promise<void> {
    const accessor = await valueIfKnown(secretIdAccessor);
    if (accessor === undefined && !pulumi.runtime.isDryRun()) return;
    const at = await namespace.path;
    const role = buildAppRolePath(path, roleName);
    const suffix = `${getAppRoleSuffix(property)}-secret-id`;
    const stored = (await readChildren()).find((child) => child.suffix === suffix)?.outputs;
    const former = stored?.wrappingAccessor;
    const isSameRole =
        stored?.roleName === roleName &&
        (stored.backend === path || movesMount) &&
        ((await lastUpdate).namespace ?? at) === at;
    const start = `${property}: The AppRole "${roleName}" gets a new secret id, but`;
    if (!isSameRole || typeof former !== "string") {
        // Any other former role is deleted with its secret ids. This one was only read if the update takes it over.
        if (lookups.objects[role] !== undefined)
            warn(
                `${start} its earlier secret ids still sign in. Once its clients have the new one, run \`portcullis status --live\`, which lists them with the command that ends them.`,
            );
        return;
    }
    const { ttl = 0, wrappingTtl, metadata } = buildSecretIdFields(settings);
    const hasChanged = Object.entries({ backend: path, ttl, wrappingTtl, metadata }).some(
        ([key, value]) => (stored[key] ?? 0) !== value,
    );
    // A preview knows no accessor after `--replace` either, or while it does not know the provider's configuration.
    const isReplaced =
        accessor === undefined
            ? hasChanged || (await lookups.readNamespace().catch(() => undefined)) !== undefined
            : accessor !== former;
    if (isReplaced)
        warn(
            `${start} the old secret id still signs in, unless it has expired or was destroyed. \`portcullis status --live\` lists any earlier ones. Once its clients have the new one, or at once if it has leaked, run: bao write ${at && `-namespace=${at} `}${role}/secret-id-accessor/destroy secret_id_accessor=${former}`,
        );
}
