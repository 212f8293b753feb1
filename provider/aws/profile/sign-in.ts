/** Validates CliProfile's `signIn` input, and converts the inputs into flags for `portcullis credentials`. */
import { z } from "zod";
import { expandHome } from "../../shared/files/location";
import { filePathSchema } from "../../shared/files/path";
import { findWordProblem } from "./command-line";
import { OKTA_FACTORS } from "./okta-factors";
import { shortenPath } from "./command-path";
import { spellArgument } from "../../shared/text/naming";

/** A string that is safe to use in a `credential_process` command line. */
export const commandWordSchema = z.string().superRefine((text, context) => {
    const problem = findWordProblem(text);
    if (problem !== undefined) context.addIssue({ code: "custom", message: problem });
});

export const localFileSchema = filePathSchema.refine((path) => findWordProblem(path) === undefined, {
    error: "Some tools would misread this path. Use only letters, digits, spaces and _ - . / in it.",
});

const httpsUrlSchema = commandWordSchema.refine(isHttpsUrl, {
    error: "Not an https URL. Use a complete one, without a user name, password or fragment.",
});

function isHttpsUrl(text: string): boolean {
    const url = URL.parse(text);
    return url?.protocol === "https:" && `${url.username}${url.password}${url.hash}` === "";
}

const PORT_ERROR = { error: "Use a whole number from 1 to 65535." };

const samlFields = {
    url: httpsUrlSchema,
    username: commandWordSchema.optional(),
    authenticator: commandWordSchema.optional(),
    storePassword: z.boolean().optional(),
};

const providerSchemas = {
    keycloak: z.strictObject(samlFields),
    adfs: z.strictObject({ ...samlFields, relyingParty: commandWordSchema.optional() }),
    okta: z.strictObject({
        ...samlFields,
        factor: z.enum(OKTA_FACTORS, { error: 'Use one of: "push", "totp", "sms".' }).optional(),
    }),
    oidc: z.strictObject({
        url: httpsUrlSchema,
        clientId: commandWordSchema,
        clientSecretFile: localFileSchema.optional(),
        clientSecretEnv: z
            .string()
            .regex(/^[A-Z_][A-Z0-9_]*$/, {
                error: 'Use the name of the variable, in capitals: "GOOGLE_CLIENT_SECRET".',
            })
            .optional(),
        flow: z.enum(["browser", "device"], { error: 'Use one of: "browser", "device".' }).optional(),
        port: z.int(PORT_ERROR).min(1, PORT_ERROR).max(65_535, PORT_ERROR).optional(),
        scopes: z
            .array(commandWordSchema.refine((scope) => !/[ ,]/.test(scope), "Use one string for each scope."))
            .optional(),
        sessionName: commandWordSchema
            .refine((name) => /^[\w+=,.@-]{2,64}$/.test(name), {
                error: "Use 2 to 64 letters, digits and _ + = , . @ -",
            })
            .optional(),
    }),
};

/** The settings of exactly one identity provider. The property's name is the kind of provider, such as `okta`. */
export const signInSchema = z
    .strictObject({
        keycloak: providerSchemas.keycloak.optional(),
        adfs: providerSchemas.adfs.optional(),
        okta: providerSchemas.okta.optional(),
        oidc: providerSchemas.oidc.optional(),
    })
    .refine((providers) => listProviderKinds(providers).length === 1, {
        error: "Set exactly one of: keycloak, adfs, okta, oidc.",
    })
    .refine(({ oidc }) => oidc?.clientSecretFile === undefined || oidc.clientSecretEnv === undefined, {
        error: `Set only one of ${spellArgument("oidc.clientSecretFile")} and ${spellArgument("oidc.clientSecretEnv")}.`,
    });

export type SignIn = z.output<typeof signInSchema>;

export interface CredentialsRequest {
    readonly roleArn: string;
    readonly providerArn?: string | undefined;
    readonly signIn: SignIn;
    readonly duration?: string | undefined;
    readonly region?: string | undefined;
    readonly askpass?: string | undefined;
    readonly caFile?: string | undefined;
    readonly cache?: string | undefined;
}

/** Returns the flags and values. `--role` is last as it needs no quotes: AWS's Go SDK strips a trailing quote. */
export function buildCredentialsFlags(request: CredentialsRequest): readonly string[] {
    const { keycloak, adfs, okta, oidc } = request.signIn;
    const saml = keycloak ?? adfs ?? okta;
    const flags: Readonly<Record<string, string | boolean | undefined>> = {
        provider: listProviderKinds(request.signIn)[0],
        url: (saml ?? oidc)?.url,
        user: saml?.username,
        authenticator: saml?.authenticator,
        "store-password": saml?.storePassword,
        "relying-party": adfs?.relyingParty,
        factor: okta?.factor,
        "client-id": oidc?.clientId,
        "client-secret-file": oidc?.clientSecretFile && shortenPath(expandHome(oidc.clientSecretFile)),
        "client-secret-env": oidc?.clientSecretEnv,
        flow: oidc?.flow,
        port: oidc?.port?.toString(),
        scopes: oidc?.scopes?.join(","),
        "session-name": oidc?.sessionName,
        duration: request.duration,
        region: request.region,
        // AWS tools do not expand `~` in the command line.
        askpass: request.askpass && shortenPath(expandHome(request.askpass)),
        ca: request.caFile && shortenPath(expandHome(request.caFile)),
        cache: request.cache,
        idp: request.providerArn,
        role: request.roleArn,
    };
    return Object.entries(flags).flatMap(([flag, value]) => {
        if (typeof value === "string") return [`--${flag}`, value];
        return value === true ? [`--${flag}`] : [];
    });
}

/** Lists the kinds of provider that have settings. A program may set the others to undefined. */
function listProviderKinds(providers: object): readonly string[] {
    return Object.entries(providers).flatMap(([kind, settings]) => (settings === undefined ? [] : [kind]));
}
