/**
 * Creates the identity provider for an AWS sign-in from its settings.
 *
 * To add a provider with HTML forms, write a `PageReader` in `forms/`. Then add its flags in `cli/aws/credentials/`,
 * and its CliProfile inputs in `provider/aws/profile/sign-in.ts`.
 */
import type { NetworkOptions } from "../../../provider/shared/https/agent";
import { SignInFailed } from "./failure";
import { createAdfsReader } from "./forms/adfs";
import { createKeycloakReader } from "./forms/keycloak";
import { createFormsProvider } from "./forms/sign-in";
import type { IdentityProvider } from "./identity-provider";
import { createOidcProvider, type OidcSettings } from "./oidc/sign-in";
import type { FactorKind } from "./okta/factors";
import { createOktaProvider } from "./okta/sign-in";

interface SamlSettings {
    /** Default: prompt the user. */
    readonly username?: string | undefined;
    /** An authenticator's name or number. Default: prompt if there are several. */
    readonly authenticator?: string | undefined;
}

/** `url` is Keycloak's sign-in URL for the client, the ADFS host, Okta's embed link, or the OIDC issuer. */
export type ProviderSettings = { readonly url: string } & (
    | ({ readonly kind: "keycloak" } & SamlSettings)
    | ({ readonly kind: "adfs"; readonly relyingParty?: string | undefined } & SamlSettings)
    | ({ readonly kind: "okta"; readonly factor?: FactorKind | undefined } & SamlSettings)
    | ({ readonly kind: "oidc" } & Omit<OidcSettings, "issuer">)
);

export function createIdentityProvider(
    settings: ProviderSettings,
    network: NetworkOptions,
): IdentityProvider {
    const address = parseProviderUrl(settings.url);
    switch (settings.kind) {
        case "keycloak": {
            const reader = createKeycloakReader(address, settings.authenticator);
            return createFormsProvider(reader, settings.username, network);
        }
        case "adfs": {
            const reader = createAdfsReader(address, settings.relyingParty, settings.authenticator);
            return createFormsProvider(reader, settings.username, network);
        }
        case "okta":
            return createOktaProvider({ ...settings, app: address }, network);
        case "oidc":
            return createOidcProvider({ ...settings, issuer: address }, network);
    }
}

function parseProviderUrl(url: string): URL {
    const address = URL.canParse(url) ? new URL(url) : undefined;
    if (address?.protocol === "https:" && address.username === "" && address.password === "") return address;
    throw new SignInFailed(
        "settings",
        "The identity provider's address must start with https:// and contain no user name.",
        "Give --url in the form `https://sso.example.com/…`. HTTPS is required because passwords are sent to this address.",
        { property: "url" },
    );
}
