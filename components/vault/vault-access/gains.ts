/** Pairs what Vault verifies tokens with, and how long its own last, with the auth method at the same mount. */
import { UNKNOWN } from "../../../provider/engine/resource";
import { listValues, readCondition } from "../../../provider/shared/access/gate";
import { digestValue } from "../../../provider/shared/canonical-json";
import { CA_BUNDLE, type ReadChild, type Setting } from "../../shared/access/gains";
import { listNonSecret } from "../../shared/access/secret-entries";
import { readAuthorities, readLifetime, readText, type ReadValue } from "../../shared/access/setting-values";
import type { StoredAccess } from "../../shared/access/stored-access";
import type { VaultObjects } from "../ownership/reader";
import { PEOPLE_GATE } from "./access";
import { listDeployedMounts } from "./deployed";
import { parseSigningKeys } from "./public-keys";
import { PEOPLE_ROLE, type AccessSettings, type RoleSettings } from "./settings";
import { quoteArgument } from "../../../provider/shared/text/naming";

const nameKey = (id: string): string => `the key ${id.slice(0, 8)}`;
const readKeys: ReadValue = (texts = []) => ({
    value: [texts]
        .flat()
        .flatMap((text) => parseSigningKeys(String(text), "publicKeys").map(({ id }) => nameKey(id))),
});
const readSecret: ReadValue = (value) =>
    value === undefined ? undefined : { value: digestValue(value), isSecret: true };

/** A server may be configured otherwise. */
const VAULT_DEFAULT = { value: 32 * 24 * 3600, text: "Vault's default" };
const LIFETIME = {
    read: (value: unknown) => (value ? readLifetime(value) : VAULT_DEFAULT),
    so: "tokens last longer",
};
const RENEWALS = { ...LIFETIME, so: "tokens can be renewed for longer" };
const TOKEN_TYPE = {
    read: (type: unknown) =>
        type === "batch" ? { value: 0, text: "batch tokens" } : { value: 1, text: "service tokens" },
    so: "they can be renewed, and have the policy default",
};
const ISSUER = {
    read: readText(),
    fix: "add the new issuer under another label, and deploy. Remove the old one once the workloads have moved",
};
const KEYS = {
    read: readKeys,
    fix: `keep today's key in ${quoteArgument("publicKeys")}, add the new one, and deploy. Remove the old one once the cluster signs with the new one`,
    hasKeys: true,
};
const SECRET = {
    read: readSecret,
    fix: "keep the secret, or confirm the new one once the identity provider has it. Vault does not test it, so sign in afterwards",
    hasKeys: true,
};

/** @param found the objects that the update takes over */
export function listSignInSettings(
    read: ReadChild,
    { children, recorded = [], settings }: StoredAccess,
    { people, clusters }: AccessSettings,
    clientSecret: unknown,
    found: VaultObjects,
): (Setting | false)[] {
    const readFound = (path: string, field: string) =>
        found[path] && { value: found[path][field] || undefined };
    const conditions = listNonSecret(recorded).map((entry) => entry.conditions);
    const nonSecret = new Set([
        ...conditions.flatMap(({ issuer, key }) => [readCondition(issuer), ...listValues(key).map(nameKey)]),
        ...Object.values(settings).flatMap(({ value, isSecret }) => (isSecret === true ? [] : value)),
    ]);
    /** The provider marks a method's whole configuration as secret. The record tells which of its values are not. */
    const readConfig = (mount: string, field: string, effect: Setting[3]) => {
        const deployed = read(`config-${mount}`, `dataJson.${field}`, (value) => value || undefined);
        if (deployed === undefined || deployed.value === UNKNOWN) return deployed;
        const items = [effect.read(deployed.value)?.value].flat();
        const isPlain = deployed.value === undefined || items.every((item) => nonSecret.has(item));
        return isPlain ? { ...deployed, isSecret: false } : deployed;
    };
    const planned = [people, ...clusters].map((each) => each?.mount);
    const going = listDeployedMounts(children).filter((mount) => !planned.includes(mount));
    /** A method that moves to a new mount is compared with one of its type that goes. */
    const findFormer = (mount: string, type: string): string =>
        [mount, ...going].find((each) => read(`auth-${each}`, "type")?.value === type) ?? mount;
    const compareCa = (owner: string, mount: string, caBundle: unknown, mustStay: boolean): Setting => {
        const field = "oidc_discovery_ca_pem";
        const so = "Vault takes the issuer's keys from a server with another CA";
        const deployed = readConfig(mount, field, CA_BUNDLE) ?? readFound(`auth/${mount}/config`, field);
        return [
            `${owner}.caBundle`,
            deployed,
            caBundle,
            { ...CA_BUNDLE, so, ...(!mustStay && { fix: undefined }) },
        ];
    };
    const readRole = (mount: string, role: string, field: string) =>
        read(`role-${mount}.${role}`, field) ??
        readFound(`auth/${mount}/role/${role}`, field.replaceAll(/[A-Z]/g, "_$&").toLowerCase());
    const compareTokens = (owner: string, mount: string, settings: RoleSettings): Setting[] => {
        const { role, tokenTtl, tokenMaxTtl } = settings;
        const [argument, type] = [`${owner}.roles["${role}"]`, readRole(mount, role, "tokenType")];
        return [
            [`${argument}.tokenTtl`, readRole(mount, role, "tokenTtl"), tokenTtl, LIFETIME],
            // A batch token, which releases up to 0.7.0 gave, has no renewals to limit.
            type?.value === "batch"
                ? [argument, type, "service", TOKEN_TYPE]
                : [`${argument}.tokenMaxTtl`, readRole(mount, role, "tokenMaxTtl"), tokenMaxTtl, RENEWALS],
        ];
    };
    const ofClusters = clusters.flatMap(
        ({ label, mount, issuer, caBundle, publicKeys, roles }): Setting[] => {
            const [owner, former] = [`workloads["${label}"]`, findFormer(mount, "jwt")];
            const keys = readConfig(mount, "jwt_validation_pubkeys", KEYS);
            return [
                [`${owner}.issuer`, readConfig(mount, "bound_issuer", ISSUER), issuer, ISSUER],
                publicKeys === undefined
                    ? compareCa(owner, former, caBundle, keys !== undefined && keys.value === undefined)
                    : [`${owner}.publicKeys`, keys, publicKeys, KEYS],
                ...roles.flatMap((role) => compareTokens(owner, former, role)),
            ];
        },
    );
    const authorities = [people, ...clusters].map(
        (method): Setting | false =>
            method?.caBundle !== undefined && [
                `the CAs of auth/${method.mount}`,
                "recorded",
                method.caBundle,
                { read: readAuthorities },
            ],
    );
    if (people === undefined) return [...ofClusters, ...authorities];
    const former = findFormer(people.mount, "oidc");
    // Correcting a first deployment that failed is no lock-out.
    const isUsed = recorded.some(({ id }) => id === PEOPLE_GATE);
    return [
        compareCa("oidc", former, people.caBundle, isUsed),
        isUsed && [
            "oidc.clientSecret",
            readConfig(former, "oidc_client_secret", SECRET),
            clientSecret,
            SECRET,
        ],
        ["oidc.tokenTtl", readRole(former, PEOPLE_ROLE, "tokenTtl"), people.tokenTtl, LIFETIME],
        ...ofClusters,
        ...authorities,
    ];
}
