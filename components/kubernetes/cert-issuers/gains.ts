/** Pairs the arguments of CertIssuers that decide who gets which certificates with their deployed values. */
import {
    CA_BUNDLE,
    readField,
    type ListSettings,
    type ReadChild,
    type Setting,
} from "../../shared/access/gains";
import {
    readDomains,
    readFlag,
    readLifetime,
    readList,
    readText,
    type ReadValue,
} from "../../shared/access/setting-values";
import { isObject } from "../../shared/arguments/type-guards";
import { isReady, WAIT_ANNOTATIONS } from "../readiness";
import { compareRole } from "../role-gains";
import { getAcmeIssuerName } from "./issuers/acme";
import { resolveCertManager, setsAmbientFlag } from "./cert-manager-settings";
import type { IssuerDefinition } from "./issuer";
import { getAcmeLimits } from "./profiles";
import type { ParsedIssuersArgs } from "./schema";
import type { DnsIdentity } from "./identity";

const readProfile: ReadValue = (profile = "classic") =>
    readLifetime(getAcmeLimits({ zones: [], profile: String(profile) }, undefined).leafLifetime);
const readFollows: ReadValue = (strategy) => readFlag(strategy === "Follow");
const readAmbient: ReadValue = (values) => readFlag(isObject(values) && setsAmbientFlag(values));
const nameScope = (namespace: unknown = "*"): string => `namespace ${String(namespace)}`;
const nameAccount = (account: unknown): string =>
    ["namespace", "name"].map((key) => readField(account, key)).join("/");

const SIGNER = { read: readText("none"), lifted: "the issuer may sign other names, or for longer" };
const DNS = { read: readText("the controller's own"), lifted: "cert-manager may write other DNS records" };
const AMBIENT = { read: readAmbient, so: "every Issuer may use the controller's rights on AWS" };
const TOKENS = { read: readList(), may: "request the tokens of the issuers' service accounts" };
const DNS_ROLE = ["dns-role", "letsEncrypt.identity", "answer DNS challenges"] as const;
const SOLVER = "acme.solvers.0";

/** By argument: its path in an issuer's `spec`. */
const FIELDS: Readonly<Record<string, readonly [path: string, effect: Setting[3]]>> = {
    address: ["vault.server", SIGNER],
    path: ["vault.path", SIGNER],
    vaultNamespace: ["vault.namespace", SIGNER],
    servers: ["acme.server", SIGNER],
    profile: ["acme.profile", { read: readProfile, so: "certificates last longer" }],
    zones: [`${SOLVER}.selector.dnsZones`, { read: readDomains, so: "those names can get certificates" }],
    followCnames: [
        `${SOLVER}.dns01.cnameStrategy`,
        { read: readFollows, so: "every TXT record may be written" },
    ],
    hostedZoneId: [`${SOLVER}.dns01.route53.hostedZoneID`, DNS],
    identity: [`${SOLVER}.dns01.route53.role`, DNS],
};

/** @param trust the trust policy of the role for DNS challenges, if the component creates that role */
export function compareIssuers(
    { certManager, permissionsBoundary }: ParsedIssuersArgs,
    issuers: readonly IssuerDefinition[],
    trust: DnsIdentity["trustPolicy"],
): ListSettings {
    const { namespace, serviceAccount, chart } = resolveCertManager(certManager);
    return (read, children) => {
        const binding = children.find((each) => each.suffix.endsWith("-tokens-binding"));
        const controller = binding && read(binding.suffix, "subjects.0", nameAccount);
        const values = read("cert-manager", "values") ?? read("cert-manager-retained", "values");
        return [
            ...(trust ? compareRole(read, trust, permissionsBoundary, DNS_ROLE) : []),
            ...issuers.flatMap((issuer) => compareIssuer(read, issuer, trust !== undefined)),
            ["certManager", controller, `${namespace}/${serviceAccount}`, TOKENS],
            chart && ["certManager.values", values, certManager.values, AMBIENT],
        ];
    };
}

/** An issuer with a `caBundleSecretRef`, whose CAs cannot be read, is not compared. Nor is one whose wait has failed. */
export function listCaBundles({ vault, letsEncrypt }: ParsedIssuersArgs, readChild: ReadChild): Setting[] {
    const read: ReadChild = (name, ...rest) => {
        const [annotations, status] = ["metadata.annotations", "status"].map(
            (path) => readChild(name, path)?.value,
        );
        const wasAwaited = Object.keys(WAIT_ANNOTATIONS).every((key) => key in Object(annotations));
        return wasAwaited && status !== undefined && !isReady(status) ? undefined : readChild(name, ...rest);
    };
    const decode = (text: unknown) =>
        typeof text === "string" ? Buffer.from(text, "base64").toString() : undefined;
    const ofVault = Object.entries(vault).flatMap(([name, { caBundle, caBundleSecretRef }]): Setting[] =>
        (caBundleSecretRef ?? read(name, "spec.vault.caBundleSecretRef")?.value) === undefined
            ? [[`vault["${name}"].caBundle`, read(name, "spec.vault.caBundle", decode), caBundle, CA_BUNDLE]]
            : [],
    );
    const ofAcme = letsEncrypt?.environments.map((environment): Setting => [
        "letsEncrypt.caBundle",
        read(getAcmeIssuerName(environment), "spec.acme.caBundle", decode),
        letsEncrypt.servers[environment] === undefined ? undefined : letsEncrypt.caBundle,
        CA_BUNDLE,
    ]);
    return [...ofVault, ...(ofAcme ?? [])];
}

function compareIssuer(read: ReadChild, { object }: IssuerDefinition, hasOwnRole: boolean): Setting[] {
    const { name, namespace } = object.metadata;
    const owner = "vault" in object.spec ? `vault["${name}"]` : "letsEncrypt";
    const scope = read(name, "metadata.namespace", nameScope) ?? { value: [] };
    // The ARN of the component's own role says nothing about its rights.
    const fields = Object.entries(FIELDS).filter(([key]) => key !== "identity" || !hasOwnRole);
    return [
        [owner, scope, nameScope(namespace), { read: readList(), may: `get certificates from "${name}"` }],
        ...fields.map(([key, [path, effect]]): Setting => [
            `${owner}.${key}`,
            read(name, `spec.${path}`),
            readField(object.spec, path),
            effect,
        ]),
    ];
}
