/** Declares the identity provider, and lifts its `protect` option so that a confirmed change can replace it. */
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders, hasTestingMocks } from "../../../provider/engine/classes/engine";
import { formatField } from "../../../provider/shared/access/table";
import { PortcullisError } from "../../../provider/shared/errors";
import { shellQuote } from "../../../provider/shared/text/shell-quote";
import { createInputGate, type Guard } from "../../shared/pulumi/guard";
import type { ComponentContext, DeployedContext } from "../../shared/children/context";
import { replaceOptions } from "../../../provider/engine/classes/internals";
import { hasUnknown } from "../../../provider/engine/inputs";
import { resolvePlanned } from "../../shared/arguments/planned-values";
import type { CheckFailure } from "../../../provider/engine/resource";
import { listClauses } from "../../../provider/shared/iam/clauses";
import { nameArgument } from "../../../provider/shared/text/naming";
import { refuseTakenProvider, type Existing } from "./adoption/existing";
import type { Declared } from "./declared";
import type { FederationSettings } from "./schema";
import { aws } from "./aws";
import type { FederationContext } from "./context";
import { cleanMetadata, withFormerKeys } from "./saml-metadata";

export interface IdentityProvider {
    readonly resource: pulumi.CustomResource;
    readonly arn: pulumi.Output<string>;
    /** Rejects in a preview if the account already has such a provider. */
    readonly isFree: Promise<void>;
}

export function declareProvider(context: FederationContext, settings: FederationSettings): IdentityProvider {
    const { deployer } = context;
    const passed = Promise.race([context.passed, deployer.childReleased]);
    const resource = createIamProvider(
        { ...context, gate: createInputGate(passed) },
        settings,
        buildProviderProtection(context.protection, settings, passed),
    );
    context.setProvider(resource);
    const isFree = context.guard(() =>
        refuseTakenProvider(context, settings, resource, deployer.findAwsProvider),
    );
    // The ARN contains the issuer, and so is a secret if that is.
    const arn = pulumi
        .all([resource.arn, (settings.saml ?? settings.oidc)?.existingArn, settings.oidc?.issuer])
        .apply(([own, existingArn]) => existingArn ?? own);
    return { resource, arn, isFree };
}

function createIamProvider(
    { name, parent, tags, gate }: FederationContext,
    settings: FederationSettings,
    protection: pulumi.CustomResourceOptions,
): pulumi.CustomResource & { readonly arn: pulumi.Output<string> } {
    const { saml, oidc } = settings;
    const { adoptArn, existingArn } = saml ?? oidc ?? {};
    // Under this name, a read also makes Pulumi let go of a provider that the component has owned so far.
    if (existingArn !== undefined) {
        const type = oidc
            ? aws("iam/openIdConnectProvider").OpenIdConnectProvider
            : aws("iam/samlProvider").SamlProvider;
        return type.get(`${name}-provider`, gate(existingArn), undefined, { parent });
    }
    // Other roles may trust an adopted provider, and it admits nobody by itself.
    const adoption = adoptArn !== undefined && { import: adoptArn, retainOnDelete: true };
    const opts = { parent, ...protection, ...adoption };
    if (oidc !== undefined) {
        return new (aws("iam/openIdConnectProvider").OpenIdConnectProvider)(
            `${name}-provider`,
            { url: gate(oidc.issuer), clientIdLists: oidc.clientIds, tags },
            opts,
        );
    }
    const { metadata = "", formerMetadata } = saml ?? {};
    const samlMetadataDocument = pulumi
        .output({ metadata, formerMetadata })
        .apply((texts) =>
            texts.formerMetadata === undefined
                ? cleanMetadata(texts.metadata)
                : withFormerKeys(texts.metadata, texts.formerMetadata),
        );
    return new (aws("iam/samlProvider").SamlProvider)(
        `${name}-provider`,
        { name: gate(saml?.name ?? name), samlMetadataDocument, tags },
        opts,
    );
}

/**
 * Returns the provider's options. `protect` would refuse a replacement, so it is lifted for the one deployment that
 * `allowLockout` confirms. The protected access record depends on the provider, and blocks
 * `destroy` meanwhile. A preview also lifts it for an unknown issuer, which it takes for a replacement.
 */
function buildProviderProtection(
    protection: ComponentContext["protection"],
    { allowLockout, oidc, roles }: FederationSettings,
    passed: Promise<{ readonly isConfirmed: boolean }>,
): pulumi.CustomResourceOptions {
    // Only a transform can make an option wait for the check, and mocks have no transforms.
    if (!canRunProviders() || hasTestingMocks()) return allowLockout === undefined ? protection : {};
    const liftIfConfirmed: pulumi.ResourceTransform = async (child) => {
        const { protect: _protect, ...opts } = child.opts;
        const isUnknown = hasUnknown((await resolvePlanned(oidc?.issuer)).all);
        // Without roles, the confirmation is that of a removal, which the verdict does not report.
        const isAloneConfirmed = allowLockout !== undefined && Object.keys(roles).length === 0;
        return (await passed).isConfirmed || isAloneConfirmed || isUnknown
            ? replaceOptions(child, opts)
            : undefined;
    };
    return protection.protect === true ? { ...protection, transforms: [liftIfConfirmed] } : {};
}

const PROVIDER_TYPES = {
    saml: "aws:iam/samlProvider:SamlProvider",
    oidc: "aws:iam/openIdConnectProvider:OpenIdConnectProvider",
} as const;

/**
 * Returns a guard that adds a step to the refusal of a switch between SAML and OpenID Connect. The program then no
 * longer declares the old provider, so it cannot lift that provider's `protect` itself.
 */
export function explainProtocolSwitch(
    { guard, readChildren }: Pick<DeployedContext, "guard" | "readChildren">,
    protocol: keyof typeof PROVIDER_TYPES,
): Guard {
    const otherType = PROVIDER_TYPES[protocol === "saml" ? "oidc" : "saml"];
    return (work) =>
        guard(async () => {
            try {
                return await work();
            } catch (error) {
                const children = await readChildren();
                const old = children.find(({ type, suffix }) => type === otherType && suffix === "provider");
                if (old === undefined || !(error instanceof PortcullisError) || error.code !== "Lockout")
                    throw error;
                const remedy = [
                    error.remedy,
                    ...formatField("", ["and, because the old identity provider is deleted, first run:"]),
                    `  pulumi state unprotect ${shellQuote(old.urn)}`,
                ].join("\n");
                throw new PortcullisError({ code: error.code, problem: error.problem, remedy });
            }
        });
}

/**
 * Refuses to delete the component's own provider in a move to another: while a statement trusts it, or it is protected.
 * @param isProtected whether `deletionProtection` holds, with no lock-out confirmed
 */
export function checkReplacedProvider(
    { roles, provider, isProviderKnown }: Declared,
    { replacedArn }: Existing,
    isProtected: boolean,
): readonly CheckFailure[] {
    if (replacedArn === undefined || !isProviderKnown) return [];
    const isTrusted = roles.some(({ trust }) =>
        listClauses({ Statement: trust?.statements }).some(
            ({ effect, principal }) =>
                effect === "Allow" &&
                principal.endsWith(replacedArn.slice(replacedArn.lastIndexOf("-provider/"))),
        ),
    );
    if (!isTrusted && !isProtected) return [];
    const reason = `This change would delete the component's provider, which ${isTrusted ? `${nameArgument("trust.statements")} still trusts` : "other roles may trust"}. First deploy the former provider with ${nameArgument("existingArn", JSON.stringify(replacedArn))}, so that the stack lets go of it.`;
    return [{ property: "oidc" in provider ? "oidc" : "saml", reason }];
}
