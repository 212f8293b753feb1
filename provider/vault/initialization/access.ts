/**
 * Describes who can sign in to a cluster that VaultInitialization manages: its administrators and its nodes. The
 * conditions are those of Vault's `cert` auth method: one exact certificate, or an authority and a name.
 */
import { hash } from "node:crypto";
import { z } from "zod";
import { tryReadBundle } from "../../pki/x509/file-formats";
import { parseBundle, isIssuedBy } from "../../pki/x509/issuance";
import { parseCertificate, type ParsedCertificate } from "../../pki/x509/parsed-certificate";
import type { Deployer } from "../../shared/access/deployer";
import { readCondition, type Access, type Entry, type Expiry, type Gate } from "../../shared/access/gate";
import { digestValue } from "../../shared/canonical-json";
import { locatePage } from "../../shared/manual";
import {
    administratorSchema,
    findSignInProblem,
    formatHandover,
    getPartnerName,
    matchAdministrator,
    NEXT_FILE,
    NEXT_SUFFIX,
    parseCredential,
    type Administrator,
} from "./administrators";
import { DEVELOPMENT_RECOVERY } from "./development";
import { joinNames } from "../../shared/text/join-names";
import { chooseWording, nameArgument, quoteArgument } from "../../shared/text/naming";
import { initializationSchema, withShareDefaults } from "./inputs";

export const ADMINISTRATORS_GATE = "administrators";

/** Any value may be unknown in a preview, or encrypted in an exported state, so each is parsed separately. */
const stateSchema = z.looseObject({ administrators: z.unknown().refine((value) => value !== undefined) });
type LooseState = z.output<typeof stateSchema>;

/**
 * Describes the gates from the resource's inputs or outputs. Values that are unknown or encrypted are named in the
 * gate's `unknown`. Returns undefined if `state` is not that of a VaultInitialization.
 * @param otherState the other side of a comparison, whose authorities may have issued the certificates of this one
 */
export function describeInitializationAccess(
    name: string,
    state: unknown,
    otherState?: unknown,
): Access | undefined {
    const { data } = stateSchema.safeParse(state);
    if (data === undefined) return undefined;
    const { administrators, isComplete } = parseAdministrators(data);
    const others = parseAdministrators(stateSchema.safeParse(otherState).data).administrators;
    const authorities = [...administrators, ...others].flatMap(({ authorityPem }) =>
        authorityPem === undefined ? [] : parseCertificate(authorityPem),
    );
    const vault = `Vault "${name}"`;
    const nodes = describeNodes(vault, data.node);
    const gate: Gate = {
        id: ADMINISTRATORS_GATE,
        title: `the administration of ${vault}`,
        entries: administrators
            .filter((admin) => findSignInProblem(admin) === undefined)
            .flatMap((admin) => listEntries(admin, authorities)),
        protectBy: ["subject"],
        unknown: isComplete ? [] : [quoteArgument("administrators")],
        unchecked: listUnchecked(data, administrators),
        fix: `keep today's administrator, add the new certificate or CA under another name (to renew one, ${chooseWording(`<name>${NEXT_SUFFIX}`, `in a file ${NEXT_FILE}`)}), and deploy. Remove the old one in a later deployment, signed in with the new one`,
        ...describeRecovery(chooseShareSource(data, otherState)),
    };
    return {
        gates: [gate, ...nodes.gates],
        expiries: [
            ...administrators.map((admin) => ({
                ...describeAdministratorExpiry(vault, admin, administrators),
                ...(data.development !== undefined && { afterExpiry: DEVELOPMENT_RECOVERY }),
            })),
            ...nodes.expiries,
        ].map((expiry) => ({ ...expiry, mentions: name })),
    };
}

function parseAdministrators(state: LooseState | undefined) {
    const items: readonly unknown[] = Array.isArray(state?.administrators) ? state.administrators : [];
    const administrators = items.flatMap((item) => administratorSchema.safeParse(item).data ?? []);
    return { administrators, isComplete: items.length > 0 && administrators.length === items.length };
}

function listEntries(admin: Administrator, authorities: readonly ParsedCertificate[]): readonly Entry[] {
    const { name, certificatePem, commonNames = [] } = admin;
    const certificate = parseCredential(admin);
    const groups = name.endsWith(NEXT_SUFFIX) ? [name, name.slice(0, -NEXT_SUFFIX.length)] : [name];
    const shared = { groups, ...formatValidity(certificate) };
    if (certificatePem === undefined)
        return commonNames.map((commonName) => ({
            ...shared,
            who: commonName,
            how: [[`as ${name}`], [`certified by ${formatAuthority(certificate)}`, "authority"]],
            conditions: {
                authority: { equals: identifyAuthority(certificate) },
                subject: { equals: commonName },
            },
        }));
    const fingerprint = hash("sha256", certificate.x509.raw);
    const issuer = authorities.find((authority) => isIssuedBy(certificate, authority));
    const [commonName = "", secondName] = certificate.commonNames;
    const conditions = {
        certificate: { equals: fingerprint },
        // With these two, an entry for the issuer and this name admits the certificate, and no other entry does.
        authority: { equals: issuer === undefined ? `issuer of ${fingerprint}` : identifyAuthority(issuer) },
        subject: { equals: secondName === undefined ? commonName : "" },
    };
    const how: Entry["how"] = [
        [`with the certificate ${fingerprint.slice(0, 8)}`, "certificate", "authority"],
        [`until ${shared.notAfter.slice(0, 10)}`],
    ];
    return [{ ...shared, who: name, isNamedAfterGroup: true, how, conditions }];
}

/** An administrator stays the same person under the name of their entry, with or without `-next`, or their common name. */
export function listAdministratorNames({ groups = [], conditions: { subject } }: Entry): readonly string[] {
    return subject ? [groups.at(-1), readCondition(subject)].flatMap((name) => name || []) : [];
}

/** @param chainPem the client certificate with which Pulumi signs in, if it has one */
export function describeDeployer(
    administrators: readonly Administrator[],
    chainPem: string | undefined,
    now: Date,
): Deployer {
    const identify = ({ conditions: { certificate, authority, subject } }: Entry): string | undefined =>
        subject && digestValue([certificate ?? authority, subject]);
    const deployer = { identify, source: "its client certificate", current: undefined };
    const match = matchAdministrator(administrators, chainPem ?? "", now);
    if ("refusal" in match) return deployer;
    const [commonName] = parseCertificate(tryReadBundle(chainPem ?? "")[0] ?? "").commonNames;
    const own = listEntries(match, []).find(
        ({ who }) => match.commonNames === undefined || who === commonName,
    );
    return { ...deployer, current: own && identify(own) };
}

function listUnchecked(
    { adopt, unfinished }: LooseState,
    administrators: readonly Administrator[],
): string[] {
    const hasAuthority = administrators.some(({ authorityPem }) => authorityPem !== undefined);
    return [
        ...(hasAuthority ? ["who has a valid certificate from an administrator's CA"] : []),
        ...(adopt === true ? ["which other roles the adopted cluster has"] : []),
        ...(unfinished === undefined ? [] : ["whether anyone can sign in (initialisation is unfinished)"]),
    ];
}

/** Inputs only ask for shares. Until the holders have acted, the way back in is through those of the deployed state. */
function chooseShareSource(state: LooseState, otherState: unknown): LooseState {
    const other = stateSchema.safeParse(otherState).data;
    return state.clusterId === undefined && other?.clusterId !== undefined ? other : state;
}

function describeRecovery(
    state: LooseState,
): Pick<Gate, "recovery" | "hasRecoverySection" | "briefRecovery"> {
    if (state.development !== undefined) return { recovery: DEVELOPMENT_RECOVERY };
    const { data } = z
        .object({
            recoveryShares: z.number().optional(),
            recoveryThreshold: z.number().optional(),
            pgpKeys: z.array(z.string()).optional().catch([]),
        })
        .safeParse(state);
    const declared = withShareDefaults(data ?? { pgpKeys: [] });
    const live = z.object({ count: z.number(), threshold: z.number() }).safeParse(state.liveShares).data;
    const recoveryShares = live?.count ?? declared.recoveryShares;
    const recoveryThreshold = live?.threshold ?? declared.recoveryThreshold;
    // The last holder's verification replaces the shares, and the state only learns of it later.
    const mayBeReplaced = state.shareStep === "verification";
    // An adopted cluster keeps its own shares, whatever the arguments say.
    const isDeployed = state.clusterId !== undefined || state.adopt === true;
    const isAdopted = isDeployed && state.pgpFingerprints === undefined && state.shareSecrets === undefined;
    const isCountKnown =
        !isAdopted && !mayBeReplaced && typeof recoveryShares === "number" && recoveryShares > 0;
    const shares = isCountKnown ? `${String(recoveryThreshold)} of the ${recoveryShares}` : "the";
    return {
        recovery: `The holders of ${shares} recovery shares can generate a root token: see "Nobody can sign in" in ${locatePage("docs/emergency/locked-out.md")}.`,
        hasRecoverySection: true,
        briefRecovery: `Use ${shares} recovery shares to generate a root token.`,
    };
}

function describeAdministratorExpiry(
    vault: string,
    administrator: Administrator,
    all: readonly Administrator[],
): Expiry {
    const { name, commonNames } = administrator;
    const kind = commonNames === undefined ? "certificate" : "CA";
    const { notAfter, x509 } = parseCredential(administrator);
    const shared = {
        what: `the ${kind} of the administrator "${name}" of ${vault}`,
        at: notAfter.toISOString(),
        fingerprint: x509.fingerprint256,
        hasOwnStep: true,
    };
    const handover = formatHandover(administrator, all);
    if (handover !== undefined) return { ...shared, kind: "handover", renewal: handover };
    const partner = getPartnerName(name);
    const place = all.some((other) => other.name === partner) ? ", in place of the earlier one" : "";
    const certify =
        commonNames === undefined
            ? ""
            : `, and give ${joinNames(commonNames.toSorted())} certificates from it`;
    const declare = `Add the new ${kind} to ${quoteArgument("administrators")} as "${partner}"`;
    const save = `Save the new certificate ${NEXT_FILE} (without such a file, declare it as "${partner}")`;
    const canSave = kind === "certificate" && !name.endsWith(NEXT_SUFFIX);
    return {
        ...shared,
        renewal: `${canSave ? chooseWording(declare, save) : declare}${place}, and run \`pulumi up\` while the old one works. Keep the old one until the new one has signed in.`,
        afterExpiry: `Replace the ${kind} of "${name}" in ${quoteArgument("administrators")} with a new one${certify}. Run \`pulumi up\` as an administrator who can still sign in. If there is none, use the recovery shares: see "Nobody can sign in" in ${locatePage("docs/emergency/locked-out.md")}. If the server's certificate has expired too, renew that first.`,
    };
}

function describeNodes(vault: string, value: unknown): Access {
    if (value === undefined) return { gates: [], expiries: [] };
    const gate: Gate = {
        id: "nodes",
        title: `the nodes' sign-in to ${vault}`,
        entries: [],
        fix: `keep ${chooseWording(quoteArgument("node"), "the nodes' name and root")}: rolling upgrades need it. To change a name, list both in ${nameArgument("node.dnsNames")} until all nodes have the new certificate. Do the same with two roots in ${nameArgument("node.authorityPem")}`,
        recovery: chooseWording(
            `An administrator restores ${quoteArgument("node")}, and runs \`pulumi up\`.`,
            "An administrator deploys the last good program.",
        ),
    };
    const node = initializationSchema.shape.node.safeParse(value).data;
    if (node === undefined) return { gates: [{ ...gate, unknown: [quoteArgument("node")] }], expiries: [] };
    const authorities = parseBundle(node.authorityPem);
    const entries = authorities.flatMap((authority) =>
        node.dnsNames.map((dnsName): Entry => ({
            ...formatValidity(authority),
            who: dnsName,
            how: [[`certified by ${formatAuthority(authority)}`, "authority"]],
            groups: ["nodes"],
            conditions: { authority: { equals: identifyAuthority(authority) }, dnsName: { equals: dnsName } },
        })),
    );
    const expiries = authorities.map((authority, index): Expiry => ({
        what: `the CA ${index === 0 ? "" : `${formatAuthority(authority)} `}with which the nodes sign in to ${vault}`,
        at: authority.notAfter.toISOString(),
        renewal: `${chooseWording(`Set ${quoteArgument("node.authorityPem")} to`, "Replace root-ca.pem with")} the renewed root of the nodes' certificate, and run \`pulumi up\`.`,
        fingerprint: authority.x509.fingerprint256,
        // The output `roots` has the current root first. One that ends before it needs no renewal.
        ...(authority.notAfter < (authorities[0] ?? authority).notAfter && {
            kind: "replaced",
            renewal: chooseWording(
                `Remove it from ${quoteArgument("node.authorityPem")} once the nodes' certificate chains to another root, and run \`pulumi up\`. If that argument is the output ${quoteArgument("roots")}, follow the step that \`portcullis status\` shows for the former root instead.`,
                "Follow the step that `portcullis status` shows for the former root.",
            ),
        }),
    }));
    return { gates: [{ ...gate, entries, unchecked: ["which certificate the nodes have"] }], expiries };
}

/** Identifies an authority by its name and key: if it is renewed with both, its certificates stay valid. */
function identifyAuthority({ subject, publicKey }: ParsedCertificate): string {
    return hash("sha256", Buffer.concat([subject, publicKey.export({ type: "spki", format: "der" })]));
}

/** Includes the start of the identifier, because a new authority often has the name of the old one. */
function formatAuthority(authority: ParsedCertificate): string {
    return `${authority.commonNames[0] ?? "the CA"} (${identifyAuthority(authority).slice(0, 8)})`;
}

function formatValidity({ notBefore, notAfter }: ParsedCertificate) {
    return { notBefore: notBefore.toISOString(), notAfter: notAfter.toISOString() };
}
