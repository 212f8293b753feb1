/** Implements the AccessRecord resource, which stores who gets in at a component's gates. It creates nothing. */
import { hash } from "node:crypto";
import { z } from "zod";
import { storeInputs } from "../stored-inputs";
import { HINTS_INPUT } from "../../engine/engine-names";
import { checkInputs } from "../../engine/inputs";
import type { ResourceType } from "../../engine/resource";

/** The stored inputs of releases up to 0.6.0 have an object in its place. */
const textSchema = z
    .union([z.string(), z.looseObject({ gates: z.array(z.unknown()) })], "Give JSON text.")
    .meta({ type: "string" });

const accessRecordSchema = z.object({
    componentType: z.string(),
    componentName: z.string(),
    access: textSchema,
    secretAccess: textSchema.optional(),
    secretRevision: z.number().optional(),
    attempt: z.number().optional(),
    history: z.string().optional(),
    protectedCount: z.number(),
});
type AccessRecordState = z.output<typeof accessRecordSchema>;

/** The properties of a role in Vault that decide who can use it, what they get, and for how long. */
export const ROLE_PROPERTIES = `tokenPolicies tokenNoDefaultPolicy tokenBoundCidrs tokenType
    tokenTtl tokenMaxTtl tokenExplicitMaxTtl tokenPeriod bindSecretId secretIdBoundCidrs secretIdTtl
    roleType userClaim groupsClaim boundAudiences boundClaims boundClaimsType boundSubject allowedRedirectUris
    clockSkewLeeway expirationLeeway notBeforeLeeway
    maxTtl notAfter allowedDomains allowedDomainsTemplate allowAnyName allowSubdomains allowBareDomains
    allowGlobDomains allowWildcardCertificates allowLocalhost allowIpSans allowedUriSans allowedOtherSans
    enforceHostnames serverFlag clientFlag codeSigningFlag emailProtectionFlag keyUsages extKeyUsages noStore
    allowedUsers allowedUsersTemplate allowEmptyPrincipals defaultUser allowUserCertificates allowHostCertificates
    allowedExtensions defaultExtensions allowedCriticalOptions defaultCriticalOptions`.split(/\s+/);

/** The outputs that `status --live` compares with a service. */
export const COMPARED_PROPERTIES = `clientIdLists thumbprintLists samlMetadataDocument
    assumeRolePolicy permissionsBoundary maxSessionDuration policy
    ipProtocol fromPort toPort cidrIpv4 cidrIpv6 prefixListId referencedSecurityGroupId name policies metadata roleId`
    .split(/\s+/)
    .concat(ROLE_PROPERTIES);

/** The outputs of a role that list its policies, whoever has attached them. No component sets them. */
export const POLICY_LISTS = ["managedPolicyArns", "inlinePolicies"];

/** The value of an auth method's configuration that stands for its CAs. The configuration itself is a secret. */
export const CA_DIGEST = "caDigest";

export function computeCaDigest(config: unknown): string {
    const pem: unknown = Reflect.get(Object(config), "oidc_discovery_ca_pem");
    return hash("sha256", typeof pem === "string" ? pem.trim() : "");
}

/** The value of an attachment or a role that has the document of its policy or boundary, if the stack declares that. */
export const POLICY_DOCUMENT = "policyDocument";

export const declaredGrantSchema = z.object({
    type: z.string(),
    name: z.string(),
    id: z.string(),
    /** Null stands for a property without a value. */
    values: z.record(z.string(), z.unknown()),
});
export type DeclaredGrant = z.output<typeof declaredGrantSchema>;

/** The record's inputs with lists of such grants, as JSON. Its diff ignores them, and its outputs lack them. */
export const GRANT_INPUTS = ["grantValues", "secretGrantValues"];

/** Pulumi stores the inputs of an unchanged resource too, but only in an update: see docs/adr/0084. */
const inputsSchema = accessRecordSchema.extend({
    grantValues: z.string().optional(),
    secretGrantValues: z.string().optional(),
});
type Inputs = z.output<typeof inputsSchema>;

const stored = storeInputs<AccessRecordState>("access", accessRecordSchema.keyof().options);
const toState = ({ grantValues: _plain, secretGrantValues: _secret, ...state }: Inputs): Inputs => state;

export const accessRecord: ResourceType<Inputs, Inputs, undefined> = {
    token: "shared:AccessRecord",
    schema: inputsSchema,
    check(inputs) {
        const checked = checkInputs(inputsSchema, inputs);
        // Pulumi checks no record in a refresh, or outside `--target`. Such a run deletes none of the record's grants.
        const refusal: unknown = Reflect.get(Object(inputs), HINTS_INPUT);
        if (typeof refusal !== "string") return checked;
        return { ...checked, failures: [{ property: "access", reason: refusal }] };
    },
    ...stored,
    create: (inputs, context) => stored.create(toState(inputs), context),
    update: (id, state, inputs, context) => stored.update(id, state, toState(inputs), context),
};
