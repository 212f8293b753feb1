/** Reads the provider and the roles that a program declares, as far as their arguments are known. */
import { hasUnknown } from "../../../provider/engine/inputs";
import type { CheckFailure, Unknown } from "../../../provider/engine/resource";
import { parseClauses, type Clause } from "../../../provider/shared/access/statements/conditions";
import { listClauses } from "../../../provider/shared/iam/clauses";
import { isRange } from "../../../provider/shared/ranges";
import { nameArgument } from "../../../provider/shared/text/naming";
import { isObject } from "../../shared/arguments/type-guards";
import type { TrustedProvider, TrustingRole } from "./access";
import { readRole } from "./deployed-access";
import type { TrustConditions } from "./policies";
import { listRoles, type FederationSettings, type RoleSettings } from "./schema";
import {
    draftTrustPolicy,
    listKnownTexts,
    listUnknownArguments,
    readKnownConditions,
    readKnownOidc,
    readKnownSaml,
    type PartlyKnownTrust,
} from "./trust";

export type DeclaredRole = TrustingRole &
    Pick<RoleSettings, "adopt" | "description" | "maxSessionDuration"> &
    Pick<TrustConditions, "trust"> & {
        /** Its key in `roles`. */
        readonly label: string;
        /** Whether all of its trust policy is known. */
        readonly isKnown: boolean;
    };

export interface Declared {
    readonly provider: TrustedProvider;
    readonly isProviderKnown: boolean;
    /** Whether the provider has another owner. */
    readonly isShared: boolean;
    readonly roles: readonly DeclaredRole[];
    /** The arguments of which only the known parts are given. */
    readonly unknown: readonly string[];
}

export function readDeclared(
    componentName: string,
    args: FederationSettings,
    {
        metadata,
        formerMetadata,
        trust,
    }: Record<"metadata" | "formerMetadata", string | undefined | Unknown> & { trust: unknown },
): Declared {
    // The cast is safe: the objects are plain, so only their properties can be unknown.
    const planned = trust as PartlyKnownTrust;
    const isShared = (args.saml ?? args.oidc)?.existingArn !== undefined;
    const oidc = planned.oidc && readKnownOidc(planned.oidc);
    const [sharedName] = listKnownTexts([planned.saml?.existingArn]).map((arn) => arn.split("/")[1]);
    const saml: TrustedProvider =
        sharedName === undefined
            ? {
                  samlName: args.saml?.name ?? componentName,
                  documents: { "saml.metadata": metadata, "saml.formerMetadata": formerMetadata },
              }
            : { samlName: sharedName };
    const roles = listRoles(args).map(({ name, label, path, adopt, description, maxSessionDuration }) => ({
        name,
        label,
        path,
        adopt,
        description,
        maxSessionDuration,
        clientIds: oidc?.clientIds,
        ...readKnownConditions(planned.roles[label]),
        ...readKnownSaml(planned.saml),
        // An exclusion that is not known may exclude anybody.
        ...(hasUnknown(planned.roles[label]?.excludedClaims) && { subjects: [] }),
        ...readKnownTrust(planned.roles[label]?.trust),
        isKnown: !hasUnknown([planned.oidc, planned.saml, planned.roles[label]]),
    }));
    return {
        provider: oidc ? { oidc } : saml,
        isProviderKnown: !hasUnknown([planned.oidc, metadata, formerMetadata]),
        isShared,
        roles,
        unknown: listUnknownArguments(planned),
    };
}

/** A statement that is not known is left out. Conditions that are not known may exclude anybody, as no session name does. */
function readKnownTrust(trust: unknown): Pick<TrustConditions, "trust" | "sessionNames"> {
    if (!isObject(trust)) return {};
    const { conditions = {}, statements } = trust;
    // The casts are safe: `checkFurtherTrust` refuses anything but objects in IAM's form.
    const known = (Array.isArray(statements) ? statements : []).filter(
        (each) => !hasUnknown(each),
    ) as object[];
    return !hasUnknown(conditions)
        ? { trust: { statements: known, conditions: conditions as object } }
        : { trust: { statements: known }, sessionNames: [] };
}

/** Returns the role once for each way in which the program lets somebody assume it. */
export function listDeclaredWays(role: DeclaredRole, provider: TrustedProvider): readonly TrustingRole[] {
    if (role.trust === undefined) return [role];
    const assumeRolePolicy = draftTrustPolicy(provider, role);
    if (assumeRolePolicy.Statement.length === 0) return [];
    return readRole(role.name, { assumeRolePolicy, path: role.path }, provider);
}

/** Only AWS knows the value of a policy variable. */
function findRangeProblem(conditions: readonly Clause[]): string | false {
    return (
        conditions
            .filter(({ operator }) => operator.includes("IpAddress"))
            .some(({ values }) => values.some((value) => !isRange(value) && !/\$\{.+\}/.test(value))) &&
        'A value under IpAddress or NotIpAddress is neither an IP address nor a CIDR range. Use the form "192.0.2.7", "192.0.2.0/24" or "2001:db8::/32", and a list for several.'
    );
}

/** Refuses what IAM would refuse in the middle of an update, or what would have no effect. It prints no value. */
export function checkFurtherTrust({ roles, provider }: Declared): readonly CheckFailure[] {
    return roles.flatMap(({ trust, ...role }) => {
        if (trust === undefined) return [];
        const { statements = [], conditions } = trust;
        const isSound = (Statement: unknown): boolean =>
            isObject(Statement) &&
            ("Action" in Statement || "NotAction" in Statement) &&
            listClauses({ Statement }).some(
                ({ effect, principal }) => principal !== "" && effect === Statement.Effect,
            );
        const [own] = draftTrustPolicy(provider, role).Statement;
        const tests = [own?.Condition, conditions]
            .flatMap((each) => parseClauses(each) ?? [])
            .map(({ operator, key }) => `${operator} ${key}`.toLowerCase());
        const problems = {
            statements: !statements.every(isSound)
                ? `Each needs IAM's form, as an object and with its capitals: { Effect: "Allow", Principal: { AWS: "…" }, Action: "sts:AssumeRole" }.`
                : role.isKnown && !own && statements.length === 0
                  ? `The role would trust nobody. Add a statement, or ${nameArgument("subjects")}.`
                  : findRangeProblem(
                        listClauses({ Statement: statements }).flatMap((each) => each.conditions),
                    ),
            conditions:
                parseClauses(conditions) === undefined
                    ? `Use the form of IAM's Condition, as an object: { IpAddress: { "aws:SourceIp": "192.0.2.0/24" } }.`
                    : new Set(tests).size < tests.length
                      ? `It repeats an operator and key that another argument sets, such as ${nameArgument("subjects")}, and IAM takes only one. Put the values into that argument.`
                      : findRangeProblem(parseClauses(conditions) ?? []),
        };
        return Object.entries(problems).flatMap(([key, reason]) =>
            reason ? { property: `roles["${role.label}"].trust.${key}`, reason } : [],
        );
    });
}
