/** Implements the AccessRecord resource, which stores who gets in at a component's gates. It creates nothing. */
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

/** How long the tokens and certificates of a role in Vault last, and which names the latter may have. */
export const ROLE_LIMITS = `tokenTtl tokenMaxTtl tokenExplicitMaxTtl tokenPeriod secretIdTtl
    maxTtl allowAnyName allowSubdomains allowedDomains`.split(/\s+/);

/** The outputs that `status --live` compares with a service. */
export const COMPARED_PROPERTIES =
    `clientIdLists samlMetadataDocument assumeRolePolicy permissionsBoundary maxSessionDuration policy
    ipProtocol fromPort toPort cidrIpv4 cidrIpv6 prefixListId referencedSecurityGroupId
    name policies metadata groupsClaim boundAudiences boundClaims boundSubject allowedRedirectUris
    roleId bindSecretId tokenPolicies tokenBoundCidrs secretIdBoundCidrs allowedUsers`
        .split(/\s+/)
        .concat(ROLE_LIMITS);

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
