/** Names what an existing role or identity provider has, and a program does not declare (docs/adr/0081). */
import { hasUnknown } from "../../../../provider/engine/inputs";
import { matchesAny } from "../../../../provider/shared/access/patterns";
import type { Removal } from "../../../../provider/shared/access/removals";
import { parseDuration } from "../../../../provider/shared/duration";
import { namePrincipal } from "../../../../provider/shared/iam/statements";
import { isObject } from "../../../shared/arguments/type-guards";
import type { DeployedChild } from "../../../shared/state/find-deployment";
import { listLostStatements } from "../../../../provider/shared/iam/statements";
import { listCredentials, requirePresence, type TrustedProvider, type TrustingRole } from "../access";
import { listDeclaredWays, type DeclaredRole } from "../declared";
import { nameProvider, readProvider, readRole, type Properties } from "../deployed-access";
import type { ExistingRole } from "./existing";
import { readInlinePolicies } from "../rights";
import { nameArgument } from "../../../../provider/shared/text/naming";

/** What is lost, after the argument that would keep it. That is empty if no argument can. */
export type Difference = readonly [argument: string, lost: string];

const PUBLIC_ITEM = /^the (action \S+$|(path|longest|description|tag) )/;

export function compareProvider(properties: Properties, planned: TrustedProvider, tags: unknown): Removal {
    const existing = readProvider(properties);
    const kept = listCredentials(planned);
    const names = existing ? listCredentials(existing) : ["its settings, which could not be read"];
    return {
        from: "the identity provider",
        items: [...names.filter((name) => !kept.includes(name)), ...listLostTags(properties.tags, tags)],
        fix: `use ${nameArgument("existingArn")} in place of ${nameArgument("adoptArn")}, which leaves the provider as it is. Or declare all that it has in ${nameArgument("oidc" in planned ? "oidc.clientIds" : "saml.metadata")} and ${nameArgument("tags")}`,
    };
}

/**
 * Names what a provider without roles stops accepting. The roles that trust it are elsewhere, so any client ID may be
 * a role's only one. Every role accepts all signing keys, so one that stays is enough.
 */
export function compareLoneProvider(
    { outputs, secretNames }: DeployedChild,
    after: TrustedProvider,
): Removal {
    const before = readProvider(outputs) ?? after;
    const [names, kept] = [listCredentials(before), listCredentials(after)];
    const lost = names.filter((name) => !kept.includes(name));
    const from = "the identity provider, which roles outside this component may trust";
    const [oldName, newName] = [before, after].map((each) =>
        "oidc" in each ? `the issuer ${each.oidc.issuer}` : `the name ${each.samlName}`,
    );
    if (oldName !== undefined && oldName !== newName) {
        const fix = "add a second FederatedCredentials for the new provider, and move the roles to it";
        return { kind: "swap", from, items: [oldName], fix };
    }
    if ("oidc" in after)
        return {
            from,
            items: secretNames?.includes("clientIdLists") === true ? lost.map(() => "[secret]") : lost,
            fix: `keep it in ${nameArgument("oidc.clientIds")} until no role needs it`,
        };
    const fix = `keep the old metadata in ${nameArgument("saml.formerMetadata")} until the identity provider signs with the new key`;
    return { kind: "swap", from, items: lost.length === names.length ? lost : [], fix };
}

/** Names the roles of other resources that would keep none of their client IDs, which no table of this component shows. */
export function compareOthersClients(
    roles: readonly Properties[],
    before: TrustedProvider,
    after: TrustedProvider,
): Removal {
    const admits = (role: Properties, provider: TrustedProvider): boolean =>
        "oidc" in provider &&
        readRole("", role, provider).some(
            ({ principal, provider: other, clientIds = ["*"] }) =>
                !principal && !other && provider.oidc.clientIds.some((id) => matchesAny(clientIds, id)),
        );
    const names = roles
        .filter((role) => admits(role, before) && !admits(role, after))
        .map(({ name }) => String(name));
    return {
        from: "the identity provider",
        items: [...new Set(names)].map((name) => `the last client ID that the role ${name} accepts`),
        fix: `keep it in ${nameArgument("oidc.clientIds")} until that role is deployed with another one, or is deleted`,
    };
}

/** Compares all that the end of `adopt` overwrites, except the boundary, which may be an output. */
export function compareRole(
    properties: Properties,
    declared: DeclaredRole,
    provider: TrustedProvider,
    tags: unknown,
): readonly Difference[] {
    const { description, path = "/", maxSessionDuration: seconds = 3_600 } = properties;
    const clientIds = "oidc" in provider ? provider.oidc.clientIds : [];
    return [
        ...compareWays(
            readRole(declared.name, properties, provider).map((way) =>
                nameTrusted(way)
                    ? way
                    : { ...way, clientIds: clientIds.filter((id) => matchesAny(way.clientIds ?? ["*"], id)) },
            ),
            listDeclaredWays(declared, provider),
        ),
        ...listIf(path !== (declared.path ?? "/"), "path", `the path ${String(path)}`),
        ...listIf(
            seconds !== parseDuration(declared.maxSessionDuration) / 1_000,
            "maxSessionDuration",
            `the longest session of ${Number(seconds) % 3_600 === 0 ? `${Number(seconds) / 3_600}h` : `${Number(seconds)}s`}`,
        ),
        ...listIf(
            Boolean(description) && !declared.description,
            "description",
            `the description ${JSON.stringify(description)}`,
        ),
        ...listLostTags(properties.tags, tags).map((tag): Difference => ["tags", tag]),
    ];
}

export function compareBoundary(
    { permissionsBoundary: arn }: Properties,
    declared: unknown,
): readonly Difference[] {
    return listIf(
        Boolean(arn) && arn !== declared && !hasUnknown(declared),
        "permissionsBoundary",
        `the boundary ${String(arn)}`,
    );
}

/** IAM overwrites an inline policy that has the name of a new one. */
export function compareInlinePolicies(
    role: string,
    { properties, newPolicies }: ExistingRole,
    declared: unknown,
): readonly Removal[] {
    return newPolicies.map((name) => {
        const [before, after] = [
            readInlinePolicies(properties).get(name),
            isObject(declared) ? declared[name] : undefined,
        ];
        return {
            from: `the inline policy "${name}" of the role "${role}"`,
            items: before === undefined || hasUnknown(after) ? [] : listLostStatements(before, after),
            fix: `declare these statements in ${nameArgument("inlinePolicies")}, or give the new policy another name`,
        };
    });
}

export function toRemoval(from: string, found: readonly Difference[], isSecret = false): Removal {
    const differences = found.map(([argument, lost]): Difference => [
        argument,
        isSecret && !PUBLIC_ITEM.test(lost) ? "[secret]" : lost,
    ]);
    const items = differences.map(([argument, lost]) =>
        argument === "" ? lost : `${lost} (${nameArgument(argument)})`,
    );
    return { from, items: [...new Set(items)], fix: found.map(chooseFix) };
}

function chooseFix([argument, lost]: Difference): string {
    if (lost === "access with the subject *")
        return "a role must list its subjects, so list all that use this one, and confirm the loss of any other";
    return argument === ""
        ? `leave ${nameArgument("adopt", "true")} on the role`
        : "declare what the role has, in the argument that is named";
}

/** Names whom a way trusts in place of the component's provider. */
function nameTrusted({ principal, provider }: TrustingRole): string | undefined {
    return provider ? nameProvider(provider) : principal && namePrincipal(principal);
}

/** Compares each subject of each way with the most similar of the other ways for the same principal. */
export function compareWays(
    ways: readonly TrustingRole[],
    others: readonly TrustingRole[],
): readonly Difference[] {
    const parts = ways.flatMap(
        (way) => way.subjects?.map((subject) => ({ ...way, subjects: [subject] })) ?? way,
    );
    return parts.flatMap((way): readonly Difference[] => {
        if (way.isUnread === true) return [["", "its trust policy, which could not be read"]];
        const trusted = nameTrusted(way);
        const [fewest] = others
            .filter((other) => nameTrusted(other) === trusted)
            .map((other) => compareTrust(way, other))
            .sort((a, b) => a.length - b.length);
        if (trusted === undefined)
            return fewest ?? [[way.subjects ? "subjects" : "saml", "access through the provider"]];
        const who = `the principal ${way.principal ?? trusted}`;
        return (fewest?.map(([, lost]) => `${lost}, for ${who}`) ?? [who]).map((lost) => [
            "trust.statements",
            lost,
        ]);
    });
}

/** Names the callers that `way` admits and `other` does not, and the restrictions that only `way` has. */
function compareTrust(way: TrustingRole, other: TrustingRole): readonly Difference[] {
    const compare = (
        argument: string,
        noun: string,
        read: (role: TrustingRole) => readonly string[] | undefined,
    ) => {
        const [own = ["*"], kept] = [read(way), read(other)];
        if (kept === undefined)
            return listIf(!own.includes("*"), argument, `the condition that ${noun} is ${own.join(" or ")}`);
        return own.flatMap((value) =>
            listIf(!matchesAny(kept, value), argument, `access with ${noun} ${value || "(none)"}`),
        );
    };
    const listExclusions = (
        { excludedClaims = {} }: TrustingRole,
        rival: TrustingRole,
        format: (claim: string, value: string) => string,
    ) =>
        Object.entries(excludedClaims).flatMap(([claim, values]) =>
            values.flatMap((value) =>
                listIf(
                    !matchesAny(rival.excludedClaims?.[claim] ?? [], value),
                    "excludedClaims",
                    format(claim, value),
                ),
            ),
        );
    // Such a test is one of the restrictions, and so the role does not admit every subject.
    const hasOtherTest = !way.subjects && way.restrictsSubject;
    return [
        ...(hasOtherTest === true ? [] : compare("subjects", "the subject", (role) => role.subjects)),
        ...compare("oidc.clientIds", "the client ID", (role) => role.clientIds ?? ["*"]),
        ...Object.keys({ ...way.claims, ...other.claims }).flatMap((claim) =>
            compare(claim.includes(":") ? "trust.conditions" : "claims", claim, (role) =>
                role.claims?.[claim]?.map(requirePresence),
            ),
        ),
        ...listExclusions(way, other, (claim, value) => `the condition that ${claim} is not ${value}`),
        ...listExclusions(other, way, (claim) => `access with the newly excluded values of ${claim}`),
        ...compare("trust.conditions", "the source address", (role) => role.addresses),
        ...compare("sessionNames", "the session name", (role) => role.sessionNames),
        ...compare(
            "sourceIdentities",
            "the source identity",
            (role) => role.sourceIdentities?.map(requirePresence) ?? [""],
        ),
        ...compare("saml.signInRegions", "the sign-in region", (role) => role.signInRegions ?? ["*"]),
        ...listIf(
            way.allowSessionTags === true && other.allowSessionTags !== true,
            "allowSessionTags",
            "the action sts:TagSession",
        ),
        ...listIf(
            way.encryptedAssertions === true && other.encryptedAssertions !== true,
            "saml.encryptedAssertions",
            "access with encrypted assertions",
        ),
        ...(way.restrictions ?? []).flatMap((text) =>
            listIf(
                other.restrictions?.includes(text) !== true,
                text.startsWith("the condition") ? "trust.conditions" : "trust.statements",
                text,
            ),
        ),
    ];
}

export function listLostTags(tags: unknown, declared: unknown): readonly string[] {
    if (!isObject(tags) || !isObject(declared)) return [];
    return Object.entries(tags)
        .filter(([key, value]) => declared[key] !== value && !hasUnknown([value, declared[key]]))
        .map(([key, value]) => `the tag ${key}=${String(value)}`);
}

function listIf(isDifferent: boolean, ...difference: Difference): readonly Difference[] {
    return isDifferent ? [difference] : [];
}
