/** Reads the provider and the roles that a program declares, as far as their arguments are known. */
import { hasUnknown } from "../../../provider/engine/inputs";
import type { Unknown } from "../../../provider/engine/resource";
import type { TrustedProvider, TrustingRole } from "./access";
import { listRoles, type FederationSettings, type RoleSettings } from "./schema";
import {
    listKnownTexts,
    listUnknownArguments,
    readKnownConditions,
    readKnownOidc,
    readKnownSaml,
    type PartlyKnownTrust,
} from "./trust";

export type DeclaredRole = TrustingRole &
    Pick<RoleSettings, "adopt" | "description" | "maxSessionDuration"> & {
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
        path,
        adopt,
        description,
        maxSessionDuration,
        clientIds: oidc?.clientIds,
        ...readKnownConditions(planned.roles[label]),
        ...readKnownSaml(planned.saml),
        // An exclusion that is not known may exclude anybody.
        ...(hasUnknown(planned.roles[label]?.excludedClaims) && { subjects: [] }),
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
