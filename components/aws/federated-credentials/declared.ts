/** Reads the provider and the roles that a program declares, as far as their arguments are known. */
import { hasUnknown } from "../../../provider/engine/inputs";
import type { CheckFailure, Unknown } from "../../../provider/engine/resource";
import { parseClauses } from "../../../provider/shared/access/statements/conditions";
import { listClauses } from "../../../provider/shared/iam/clauses";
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
    // The cast is safe: the check of the arguments has seen objects, and `checkFurtherTrust` sees their form.
    const known = (Array.isArray(statements) ? statements : []).filter(
        (each) => !hasUnknown(each),
    ) as object[];
    return isObject(conditions) && !hasUnknown(conditions)
        ? { trust: { statements: known, conditions } }
        : { trust: { statements: known }, sessionNames: [] };
}

/** Returns the role once for each way in which the program lets somebody assume it. */
export function listDeclaredWays(role: DeclaredRole, provider: TrustedProvider): readonly TrustingRole[] {
    if (role.trust === undefined) return [role];
    const assumeRolePolicy = draftTrustPolicy(provider, role);
    if (assumeRolePolicy.Statement.length === 0) return [];
    return readRole(role.name, { assumeRolePolicy, path: role.path }, provider);
}

/** Refuses what IAM would refuse in the middle of an update, or what would have no effect. It prints no value. */
export function checkFurtherTrust({ roles, provider }: Declared): readonly CheckFailure[] {
    return roles.flatMap(({ trust, ...role }) => {
        if (trust === undefined) return [];
        const { statements = [], conditions } = trust;
        const isSound = (Statement: object): boolean =>
            ("Action" in Statement || "NotAction" in Statement) &&
            listClauses({ Statement }).some(
                ({ effect, principal }) => principal !== "" && effect === Reflect.get(Statement, "Effect"),
            );
        const [own] = draftTrustPolicy(provider, role).Statement;
        const tests = [own?.Condition, conditions]
            .flatMap((each) => parseClauses(each) ?? [])
            .map(({ operator, key }) => `${operator} ${key}`.toLowerCase());
        const problems = {
            statements: !statements.every(isSound)
                ? `Each needs IAM's form, with its capitals: { Effect: "Allow", Principal: { AWS: "…" }, Action: "sts:AssumeRole" }.`
                : role.isKnown &&
                  !own &&
                  statements.length === 0 &&
                  `The role would trust nobody. Add a statement, or ${nameArgument("subjects")}.`,
            conditions:
                parseClauses(conditions) === undefined
                    ? `Use the form of IAM's Condition: { IpAddress: { "aws:SourceIp": "192.0.2.0/24" } }.`
                    : new Set(tests).size < tests.length &&
                      `It repeats an operator and key that another argument sets, such as ${nameArgument("subjects")}, and IAM takes only one. Put the values into that argument.`,
        };
        return Object.entries(problems).flatMap(([key, reason]) =>
            reason ? { property: `roles["${role.label}"].trust.${key}`, reason } : [],
        );
    });
}
