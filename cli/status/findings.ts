/** Finds what a stack's state leaves unknown, and what needs attention in it beside expiries. */
import { findOpenSubjects } from "../../provider/aws/open-subjects";
import {
    parseResourceName,
    type ExportedResource,
    type StateDetails,
} from "../../provider/engine/state/exported-state";
import { filterByToken, parseComponentUrn } from "../../provider/engine/state/stored-resources";
import { listEndedKeys } from "../../provider/outscale/stored-access/ended-keys";
import type { ComponentAccess } from "../../provider/read-access";
import { isFullyKnown, listValidEntries, type Entry, type Gate } from "../../provider/shared/access/gate";
import { listClauses } from "../../provider/shared/iam/clauses";
import { joinNamesTruncated } from "../../provider/shared/text/join-names";
import { locatePage } from "../../provider/shared/manual";
import type { ListChildren } from "./gates";
import { checkImageAges } from "./image-age";
import type { Finding } from "./report";
import { findUnfinishedComponents, findUnfinishedKeys, findUnsettledShares, RETRY } from "./unfinished";
import { COMPONENTS } from "../../provider/catalogue";

const LOCKOUT_PAGE = locatePage("docs/emergency/locked-out.md");

const CERT_MANAGER_TYPES = ["CertIssuers", "GatewayTls"];

/** Stands in for a component's name in findings about the whole stack. */
export const WHOLE_STACK = "stack";

const MAX_NAMES = 3;
const SHOW_SECRETS_REMEDY = "Export the state with `--show-secrets`. No secret is printed.";
const MALFORMED_REMEDY =
    "Pass the output of `pulumi stack export` unchanged, and use the release of Portcullis that deployed the stack.";

export function listFindings(
    details: StateDetails,
    components: readonly ComponentAccess[],
    listChildren: ListChildren,
    now: Date,
): readonly Finding[] {
    return [
        ...checkDeployment(details),
        ...findUnfinishedComponents(details, components),
        ...findUnfinishedKeys(details),
        ...listEndedKeys(details.state.resources, now).map((key): Finding => ({
            ...key,
            topic: "keys",
            state: key.remedy === undefined ? "ok" : "attention",
        })),
        ...findUnsettledShares(details),
        ...checkComponentTypes(details),
        ...checkImageAges(details, now),
        ...components.flatMap((component) => [
            ...checkReadable(component),
            ...component.access.gates.flatMap((gate) => checkGate(component, gate, listChildren, now)),
        ]),
    ];
}

/** @param owners the components' gates, with those who may get in after an unfinished update */
export function checkSubjects(
    { components }: StateDetails,
    owners: readonly { readonly id: string; readonly gates: readonly Gate[] }[],
    listChildren: ListChildren,
): readonly Finding[] {
    return components.flatMap((urn): Finding[] => {
        const { type, name = "" } = parseComponentUrn(urn) ?? {};
        if (type !== "FederatedCredentials" && type !== "VaultAccess") return [];
        const gate = owners.find(({ id }) => id === urn)?.gates.at(-1);
        const open = findOpenSubjects(
            gate ?? { title: `AWS sign-in "${name}"`, entries: listChildren(urn).flatMap(listSubjects) },
        );
        return open ? [{ component: name, topic: "subjects", state: "attention", ...open }] : [];
    });
}

/** Releases up to 0.2.0 stored no record, and had no claims. */
function listSubjects({ outputs: { name, assumeRolePolicy } }: ExportedResource): Entry[] {
    return listClauses(assumeRolePolicy).flatMap(({ effect, principal, conditions }) => {
        const issuer = principal.slice(principal.indexOf("/") + 1);
        const read = (claim: string) =>
            conditions.find(({ key }) => key === `${issuer}:${claim}`)?.values ?? [];
        return (effect === "Allow" ? read("sub") : []).flatMap((like) =>
            read("aud").map((equals) => ({
                who: like,
                how: [],
                conditions: {
                    role: { equals: String(name) },
                    issuer: { equals: issuer },
                    subject: { like },
                    clientId: { equals },
                },
            })),
        );
    });
}

/** The text of an initialization error is left out, because a provider may have put a secret into it. */
function checkDeployment({ state, components, uninitialized }: StateDetails): readonly Finding[] {
    const findings: Finding[] = [];
    const base = { component: WHOLE_STACK, topic: "deployment" };
    if (state.interrupted.length > 0)
        findings.push({
            ...base,
            state: "attention",
            text: `A run is in progress, or was interrupted while ${joinNamesTruncated(state.interrupted, MAX_NAMES)}.`,
            remedy: `If none is in progress, follow "After a crash" in ${locatePage("docs/operate/stacks.md")}.`,
        });
    if (uninitialized.length > 0)
        findings.push({
            ...base,
            state: "attention",
            text: `The last deployment left ${joinNamesTruncated(uninitialized.map(parseResourceName), MAX_NAMES)} unfinished.`,
            remedy: RETRY,
        });
    const hasOwnResource = state.resources.some(({ type }) =>
        /^(portcullis:|pulumi-nodejs:dynamic\/)/.test(type),
    );
    if (!hasOwnResource && !components.some((urn) => parseComponentUrn(urn) !== undefined))
        findings.push({
            ...base,
            state: "unknown",
            text: "The state has no resource of Portcullis.",
            remedy: "Check that it is the right stack, and that it has been deployed.",
        });
    return findings;
}

function checkComponentTypes({ state, components }: StateDetails): readonly Finding[] {
    const recorded = new Set(
        filterByToken(state.resources, "shared:AccessRecord").map(({ parent }) => parent),
    );
    return components.flatMap((urn): Finding[] => {
        const { type = "", name = "" } = parseComponentUrn(urn) ?? {};
        const base = { component: name, state: "unknown" } as const;
        if (CERT_MANAGER_TYPES.includes(type)) {
            const text = "Only cert-manager knows when its certificates expire.";
            const remedy = `Set \`alerts\` to watch them, and pass \`--allow-unknown ${name}\`.`;
            return [{ ...base, topic: "certificates", text, remedy }];
        }
        const { removal, hasOwnCheck } = COMPONENTS.get(type) ?? {};
        if (removal === undefined || hasOwnCheck || recorded.has(urn)) return [];
        const text = `The state does not say who has access to this ${type}: release 0.2.0 or earlier deployed it, or no deployment has finished.`;
        return [{ ...base, topic: "gate", text, remedy: "Run `pulumi up`, which stores that." }];
    });
}

function checkReadable({ name, unread, access }: ComponentAccess): readonly Finding[] {
    const listUnread = (isEncrypted: boolean): string[] =>
        unread
            .filter((item) => item.isEncrypted === isEncrypted && item.isOutdated !== true)
            .map((item) => item.name);
    const undated = access.expiries.filter(({ at }) => Number.isNaN(Date.parse(at))).map(({ what }) => what);
    const report = (names: readonly string[], fault: string, remedy: string): Finding[] => {
        const text = `What the state says about ${joinNamesTruncated(names, MAX_NAMES)} is ${fault}.`;
        return names.length === 0
            ? []
            : [{ component: name, topic: "state", state: "unknown", text, remedy }];
    };
    return [
        ...report(listUnread(true), "partly secret", SHOW_SECRETS_REMEDY),
        ...report(
            unread.filter((item) => item.isOutdated === true).map((item) => item.name),
            "incomplete: an older release did not list the earlier certificates",
            "Run `pulumi up`, which lists those that the state still has.",
        ),
        ...report([...listUnread(false), ...undated], "malformed", MALFORMED_REMEDY),
    ];
}

function checkGate(
    { id, type, name, unread }: ComponentAccess,
    gate: Gate,
    listChildren: ListChildren,
    now: Date,
): readonly Finding[] {
    const base = { component: name, topic: "gate" };
    // The resources that could not be read have their own finding.
    const unreadNames = new Set(unread.map((item) => item.name));
    const secretArguments = (gate.unknown ?? []).filter((argument) => !unreadNames.has(argument));
    if (secretArguments.length > 0) {
        const text = `Access to ${gate.title} depends on secrets: ${joinNamesTruncated(secretArguments, MAX_NAMES)}.`;
        return [{ ...base, state: "unknown", text, remedy: SHOW_SECRETS_REMEDY }];
    }
    const hasRegular = (entries: readonly Entry[]): boolean =>
        entries.some(({ isAuxiliary }) => isAuxiliary !== true);
    if (!isFullyKnown(gate)) return [];
    const remedy = gate.hasRecoverySection === true ? gate.recovery : `${gate.recovery} See ${LOCKOUT_PAGE}.`;
    if (gate.entries.length === 0) {
        // The members of an HsmCluster's own security group get in too, and so do the roles that trust a lone provider.
        const hasRoles = listChildren(id).some((child) => child.type === "aws:iam/role:Role");
        if (type === "HsmCluster" || (type === "FederatedCredentials" && !hasRoles)) return [];
        return [{ ...base, state: "attention", text: `Nobody has access to ${gate.title}.`, remedy }];
    }
    if (!hasRegular(gate.entries) || hasRegular(listValidEntries(gate, now))) return [];
    const text = `Nobody has access to ${gate.title}: no credential is valid.`;
    // One update may renew them all, where a recovery, which starts by asking the service, would be refused.
    const renewal = `Take the steps that are listed with what has expired. Only if those fail: ${remedy}`;
    return [{ ...base, state: "attention", text, remedy: renewal }];
}
