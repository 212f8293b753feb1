/** Looks up when an AppRole's secret id expires, and warns in previews and updates as that time approaches. */
import * as pulumi from "@pulumi/pulumi";
import type { PkiContext } from "../context";
import { getAppRoleSuffix, type AppRoleAccess } from "./app-role";
import type { AppRoleSettings } from "../settings";
import { loadVault } from "../vault";
import { nameProperty, spellArgument } from "../../../../provider/shared/text/naming";
import { DAY_MS } from "../../../../provider/shared/duration";
import type { AppRoleProperty } from "../schema";

/** How long before the expiry warnings start. Short-lived secret ids use a third of their lifetime instead. */
const WARNING_PERIOD_MS = 30 * DAY_MS;

/** Returns `access` with `secretIdEnd` set to the expiry time, or unchanged if the secret id never expires. */
export function withSecretIdExpiry(
    context: PkiContext,
    property: AppRoleProperty,
    access: AppRoleAccess | undefined,
) {
    const { name, chain, warn } = context;
    const settings = context.settings[property];
    if (access === undefined || settings === undefined || settings.secretIdTtl === 0) return access;
    // Vault's lookup is a POST, so it is declared as an Endpoint resource that only writes.
    const lookupArgs = {
        path: `auth/${access.path}/role/${access.roleName}/secret-id-accessor/lookup`,
        dataJson: access.secretIdAccessor.apply((id) => JSON.stringify({ secret_id_accessor: id })),
        writeFields: ["expiration_time"],
        disableRead: true,
        disableDelete: true,
    };
    const lookup = chain.create(
        loadVault().generic.Endpoint,
        `${name}-${getAppRoleSuffix(property)}-secret-id-end`,
        lookupArgs,
        // Replace the lookup when the secret id changes. Otherwise the preview would show the old id's expiry.
        { replaceOnChanges: ["dataJson"] },
    );
    const secretIdEnd = pulumi
        .unsecret(lookup.writeData)
        .apply((response: Readonly<Record<string, string>> | undefined) => response?.expiration_time);
    secretIdEnd.apply((expiry) => {
        const warning =
            expiry === undefined ? undefined : getExpiryWarning(new Date(expiry), settings, new Date());
        if (warning !== undefined) warn(`${nameProperty(property)}: ${warning}`, { isNow: true });
    });
    return { ...access, secretIdEnd };
}

/** Returns a warning if the secret id expires soon or has expired, otherwise undefined. */
export function getExpiryWarning(
    expiry: Date,
    { secretIdTtl, secretIdGeneration }: Pick<AppRoleSettings, "secretIdTtl" | "secretIdGeneration">,
    now: Date,
): string | undefined {
    const warningPeriodMs = Math.min(WARNING_PERIOD_MS, (secretIdTtl * 1_000) / 3);
    if (expiry.getTime() - now.getTime() > warningPeriodMs) return undefined;
    const time = `${expiry.toISOString().slice(0, 16).replace("T", " ")} UTC`;
    return `The AppRole's secret id ${expiry > now ? "expires" : "expired"} on ${time}. Set ${spellArgument("secretIdGeneration")}: ${secretIdGeneration + 1}, run \`pulumi up\`, and deliver the new secret id.`;
}
