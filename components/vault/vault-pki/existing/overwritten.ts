/** Finds what the role, AppRoles and policies that VaultPki takes over have, and the program lacks. */
import type { Removal } from "../../../../provider/shared/access/removals";
import { parsePolicyText } from "../../../../provider/vault/access/policy-text";
import { findLostValues, UNSET_TOKEN_FIELDS } from "../../../../provider/vault/client/lost-values";
import type { VaultObjects } from "../../ownership/reader";
import { buildAppRoleFields } from "../auth/app-role";
import { buildPolicyName, listPolicies } from "../auth/policy-list";
import { APP_ROLE_PROPERTIES, type AppRoleProperty } from "../schema";
import type { VaultPkiSettings } from "../settings";
import { buildAppRolePath, buildPolicyPath, buildRolePath } from "./objects";

/** The fields of a PKI role that no argument sets, and that the update resets. */
const UNSET_ROLE = Object.fromEntries(
    [
        ["allowed_other_sans", "allowed_serial_numbers", "allowed_uri_sans", "allowed_user_ids"],
        ["ext_key_usage", "ext_key_usage_oids", "policy_identifiers"],
        ["locality", "ou", "postal_code", "province", "street_address"],
    ].flatMap((fields) => fields.map((field) => [field, []])),
);

/** The planned ranges of each AppRole, whether any is secret, and the arguments of the PKI role. */
type Written = Readonly<Record<AppRoleProperty | "isSecret", unknown> & { role: object }>;

export function listPkiRemovals(
    settings: VaultPkiSettings,
    found: VaultObjects,
    planned: Written,
): Removal[] {
    const compare = (path: string, written: object, actual: unknown = found[path]) =>
        findLostValues(path, actual, written, planned.isSecret === true);
    const ofAppRoles = APP_ROLE_PROPERTIES.flatMap((property) => {
        const appRole = settings[property];
        if (appRole === undefined) return [];
        const { name } = appRole;
        const tokenPolicies = buildPolicyName(settings.mount, name);
        const ranges = { secretIdBoundCidrs: planned[property], tokenBoundCidrs: planned[property] };
        const written = { ...UNSET_TOKEN_FIELDS, ...buildAppRoleFields(appRole), ...ranges, tokenPolicies };
        return compare(buildAppRolePath(settings.authMount, name), written);
    });
    // The provider has these two in the plural.
    const { organization, country } = settings;
    const ofPolicies = listPolicies(settings).map(({ name, rules }) =>
        compare(buildPolicyPath(name), splitPolicy(rules), splitPolicy(found[buildPolicyPath(name)]?.policy)),
    );
    return [
        compare(buildRolePath(settings.mount, settings.role), {
            ...UNSET_ROLE,
            ...planned.role,
            organization,
            country,
        }),
        ...ofAppRoles,
        ...ofPolicies,
    ];
}

/** Pairs each word of a policy's rules with the rule's path, so that layout, order and comments do not count. */
function splitPolicy(text: unknown): { policy: string[] } {
    const rules = parsePolicyText(typeof text === "string" ? text : "");
    const words = rules?.flatMap(({ path, capabilities, constraints }) =>
        [...capabilities.map((each) => `"${each}"`), ...constraints].map((word) => `${word} on "${path}"`),
    );
    return { policy: words ?? ["rules that could not be read"] };
}
