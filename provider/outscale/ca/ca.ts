/** Implements the Ca resource, which uploads a certificate authority for OUTSCALE access rules to refer to. */
import { z } from "zod";
import { findChangedProperties } from "../../engine/changes";
import { parseValidItems } from "../../engine/declarations";
import { toWarnings } from "../../shared/access/result";
import { isRemovedCall } from "../api/errors";
import { WITHOUT_CA_CALLS } from "../api/remedies";
import { ignoreIf, PortcullisError } from "../../shared/errors";
import { readFileTextAsync } from "../../shared/input/file-text";
import { expandHome } from "../../shared/files/location";
import { checkInputs } from "../../engine/inputs";
import { fingerprintSha1 } from "../../pki/x509/pem";
import { NOTHING_CHANGED, PartialFailure, type CreateResult, type ResourceType } from "../../engine/resource";
import { adviseOnFile, errorCode } from "../../shared/error-code";
import { narrowAccess, withoutAuthority, type ApiContext, type ApiRule } from "../lockout/account-access";
import type { Ca } from "../api/calls";
import { getApiForDeletion, isStillDeclared } from "../lockout/deletion";
import { getProtectedForDeletion } from "../lockout/protected-identities";
import { getResourceApi, getApiForRefresh } from "../lockout/fallback-certificates";
import { CACHED, createOnce, isRefusedByRules, type CallOptions, type OutscaleApi } from "../api/client";
import { readCas, readCasByFingerprint, readCasIfOffered, readRules, removeCa } from "../rule/rule-calls";
import { deleteRuleSafely } from "../rule/safe-changes";
import { findStrayBackupRules, isSiblingDescription } from "./siblings";
import { pemSchema, protectionOrPlanFields, NO_PROTECTION } from "../schemas";
import { findReusableObject } from "../adoption";
import type { Takeover } from "../takeover";
import { locatePage } from "../../shared/manual";
import { LIMITS } from "../../shared/input/limits";
import { nameArgument, nameSetting } from "../../shared/text/naming";

const schema = z.object({
    caPem: pemSchema,
    description: z.string().default(""),
    /** Whether to adopt (take over) an existing authority with the same certificate, whatever its description. */
    adopt: z.boolean().default(false),
    /** The id of an authority to adopt. It must have the same certificate. */
    adoptId: z.string().optional(),
    ...protectionOrPlanFields,
});
export type CaInputs = Readonly<z.output<typeof schema>>;

export interface CaState extends CaInputs {
    readonly caId: string;
    /** Lower-case SHA-1 of the certificate's DER, as the API reports it. */
    readonly fingerprint: string;
    /** The original description of an adopted authority. Destroy restores it instead of deleting the authority. */
    readonly foundDescription?: string | undefined;
}

export const ca: ResourceType<CaInputs, CaState, OutscaleApi> = {
    token: "outscale:Ca",
    schema,

    check: (inputs) => checkInputs(schema, inputs),

    diff(state, inputs) {
        const updatable = ["description", "protect", "clientCertificates"] as const;
        const changed = findChangedProperties(state, inputs, updatable);
        const { caPem } = inputs;
        const isSamePem = typeof caPem === "string" && fingerprintSha1(caPem) === state.fingerprint;
        if (isSamePem) return { changed, replaces: [] };
        return { changed: ["caPem", ...changed], replaces: ["caPem"] };
    },

    /** Requests a replacement if someone has deleted the authority, and an update if its description differs. */
    async drift(_id, state, inputs, context) {
        const api = getResourceApi(context, inputs, state);
        const live = await readStoredCa(api, state, context, CACHED);
        if (live === undefined) return { changed: ["caId"], replaces: ["caId"] };
        return live.Description === inputs.description
            ? NOTHING_CHANGED
            : { changed: ["description"], replaces: [] };
    },

    async create(inputs, context) {
        const api = getResourceApi(context, inputs);
        const fingerprint = fingerprintSha1(inputs.caPem);
        const existingCas = await readCasByFingerprint(api, fingerprint).catch((error: unknown) => {
            throw inputs.plan !== undefined && isRefusedByRules(error) ? notAdmittedError(error) : error;
        });
        const reusable = findReusableCa(inputs, existingCas, api.claimedIds);
        const live = reusable?.object ?? (await uploadCa(api, inputs, existingCas));
        api.claimedIds.add(live.CaId);
        const adoptionState = reusable?.isAdopted === true ? { foundDescription: live.Description } : {};
        const state = { ...inputs, caId: live.CaId, fingerprint, ...adoptionState };
        if (live.CaFingerprint !== fingerprint)
            throw new PartialFailure(live.CaId, state, fingerprintMismatchError(live, fingerprint));
        if (live.Description !== inputs.description)
            await updateDescription(api, live.CaId, inputs.description);
        return { id: live.CaId, state };
    },

    prepareImport: parseImportId,

    async read(id, state, context) {
        const api = await getApiForRefresh(context, state);
        const live = await readStoredCa(api, state, context, CACHED);
        if (live === undefined) return undefined;
        if (state.fingerprint === NOT_READ && fingerprintSha1(state.caPem) !== live.CaFingerprint) {
            throw importError(`The certificate given with the id is not that of the CA ${id}.`);
        }
        return { id, state: { ...state, description: live.Description, fingerprint: live.CaFingerprint } };
    },

    async update(id, state, inputs, context) {
        const api = getResourceApi(context, inputs, state);
        const { fingerprint, foundDescription } = state;
        const adoptionState = foundDescription === undefined ? {} : { foundDescription };
        const nextState = { ...inputs, caId: id, fingerprint, ...adoptionState };
        // Pulumi retries a partly failed creation as an update, so verify the fingerprint again.
        const live = await readStoredCa(api, state, context);
        if (live !== undefined && live.CaFingerprint !== state.fingerprint)
            throw new PartialFailure(id, nextState, fingerprintMismatchError(live, state.fingerprint));
        if ((live?.Description ?? state.description) !== inputs.description)
            await updateDescription(api, id, inputs.description);
        return nextState;
    },

    async delete(id, state, context) {
        const api = getApiForDeletion(context, state);
        // If another resource has created or reused this authority in this run, only the state entry is deleted.
        if (api.claimedIds.has(id)) return;
        const cas = await readCas(api);
        const live = cas.find(({ CaId }) => CaId === id);
        const declared = parseValidItems(schema, context.declared.listInputs(ca.token));
        if (live === undefined || isStillDeclared(live, cas, declared, isSameCa)) return;
        if (state.foundDescription === undefined && declared.some(({ adoptId }) => adoptId === id)) return;
        if (state.foundDescription !== undefined) return updateDescription(api, id, state.foundDescription);
        const liveRules = await readRules(api);
        const rules = liveRules.filter(({ CaIds }) => CaIds.includes(id));
        // Pulumi has deleted the rules that it knows, so an interrupted update has created these.
        const leftovers = rules.filter(
            ({ CaIds, Description }) => CaIds.length === 1 && isSiblingDescription(state, Description),
        );
        if (rules.length > leftovers.length) throw stillNamedError(id, rules);
        const apiContext = { ...context, client: api };
        const protectedIdentities =
            state.plan === undefined
                ? state.protect
                : await getProtectedForDeletion(id, state, ca.token, apiContext);
        for (const { ApiAccessRuleId } of [...leftovers, ...findStrayBackupRules(state, liveRules, context)])
            await deleteRuleSafely(ApiAccessRuleId, { current: protectedIdentities }, apiContext);
        // Delete only if every protected identity can still call the API afterwards.
        await narrowAccess(apiContext, {
            action: `delete the CA ${id}`,
            previous: protectedIdentities,
            current: protectedIdentities,
            isUndeclared: true,
            simulate: ({ rules }) => withoutAuthority(rules, id),
            execute: () => removeCa(api, id),
        });
    },
};

/** Once OUTSCALE has removed the call, says so, and takes the CA to be as the state has it. */
async function readStoredCa(
    api: OutscaleApi,
    state: CaState,
    context: ApiContext,
    options?: CallOptions,
): Promise<Ca | undefined> {
    const stored = { CaId: state.caId, CaFingerprint: state.fingerprint, Description: state.description };
    api.storedCas.set(state.caId, stored);
    const cas = await readCasIfOffered(api, options);
    if (cas !== undefined) return cas.find(({ CaId }) => CaId === state.caId);
    if (state.fingerprint === NOT_READ)
        throw importError(`The CA ${state.caId} cannot be imported.`, WITHOUT_CA_CALLS);
    warnOfRemovedCalls(context);
    return stored;
}

export function warnOfRemovedCalls({ declared, log }: ApiContext): void {
    if (!declared.warnings.has(WITHOUT_CA_CALLS)) log?.(toWarnings([WITHOUT_CA_CALLS]));
    declared.warnings.add(WITHOUT_CA_CALLS);
}

export const caTakeover: Takeover<CaInputs> = {
    async findId(inputs, api) {
        const existingCas = await readCasByFingerprint(api, fingerprintSha1(inputs.caPem));
        return findReusableCa(inputs, existingCas, api.claimedIds)?.object.CaId;
    },
};

function isSameCa({ CaFingerprint, Description }: Ca, { caPem, description }: CaInputs): boolean {
    return Description === description && CaFingerprint === fingerprintSha1(caPem);
}

/** The placeholder fingerprint during an import, until `read` has fetched the real one. */
const NOT_READ = "";

/** Parses an import id such as `ca-0123456789abcdef=ca.pem`. The file is needed: the API returns no certificates. */
async function parseImportId(text: string): Promise<CreateResult<CaState>> {
    const [id = "", ...rest] = text.split("=");
    const path = rest.join("=");
    if (path === "") {
        throw importError(
            "OUTSCALE never returns the certificate of a CA, but an import needs it.",
            `Add the certificate's file to the id: ${id}=ca.pem.`,
        );
    }
    const content = await readFileTextAsync(expandHome(path), LIMITS.pem).catch((error: unknown) => {
        throw importError(`The file ${path} cannot be read (${errorCode(error)}).`, adviseOnFile(error));
    });
    const caPem = pemSchema.safeParse(content);
    if (!caPem.success) throw importError(`The file ${path} contains no certificate.`);
    const inputs = { caPem: caPem.data, description: "", adopt: false, ...NO_PROTECTION };
    return { id, state: { ...inputs, caId: id, fingerprint: NOT_READ } };
}

function importError(
    problem: string,
    remedy = `After "=", give the file of that CA's certificate.`,
): PortcullisError {
    return new PortcullisError({ code: "InvalidInput", problem, remedy });
}

function findReusableCa(inputs: CaInputs, existing: readonly Ca[], claimedIds: ReadonlySet<string>) {
    return findReusableObject({
        inputs,
        existing,
        claimed: claimedIds,
        getId: (candidate) => candidate.CaId,
        isIdentical: (candidate) => candidate.Description === inputs.description,
        // The list is already filtered by certificate.
        isAdoptable: () => true,
        phrases: {
            kind: "a CA",
            alike: "this certificate",
            missing: "CA with that id and this certificate",
        },
        remedy: `Correct ${nameArgument("adoptId")} or ${nameArgument("caPem")}; a CA's certificate cannot be changed.`,
    });
}

function uploadCa(api: OutscaleApi, inputs: CaInputs, existingCas: readonly Ca[]): Promise<Ca> {
    const request = { CaPem: inputs.caPem, Description: inputs.description };
    const isUploadedCa = ({ CaId, Description }: Ca): boolean =>
        Description === inputs.description &&
        !api.claimedIds.has(CaId) &&
        !existingCas.some((existing) => existing.CaId === CaId);
    return createOnce({
        create: async () => (await api.call("CreateCa", request)).Ca,
        find: async () => (await readCasByFingerprint(api, fingerprintSha1(inputs.caPem))).find(isUploadedCa),
    });
}

async function updateDescription(api: OutscaleApi, id: string, description: string): Promise<void> {
    await api.call("UpdateCa", { CaId: id, Description: description }).catch(ignoreIf(isRemovedCall));
}

function stillNamedError(id: string, rules: readonly ApiRule[]): PortcullisError {
    const ruleIds = rules.map(({ ApiAccessRuleId }) => ApiAccessRuleId);
    return new PortcullisError({
        code: "Lockout",
        problem: `Refused to delete the CA ${id}: the access rules ${ruleIds.join(", ")} still name it.`,
        remedy:
            "Change or delete those rules first. If an interrupted deployment left them behind, run that deployment " +
            "again, which adopts those rules. This change was not made.",
    });
}

function fingerprintMismatchError(live: Ca, fingerprint: string): PortcullisError {
    return new PortcullisError({
        code: "ServiceError",
        property: "caPem",
        problem: `The account reports fingerprint ${live.CaFingerprint} for ${live.CaId}, but the certificate has ${fingerprint}.`,
        remedy: "Do not use this CA in a rule yet. Run the update again. If the fingerprints still differ, run `pulumi refresh`, and the next update replaces the account's copy.",
    });
}

/** The error for a new stack whose first call is refused, because the account already requires other certificates. */
function notAdmittedError(cause: unknown): PortcullisError {
    return new PortcullisError({
        code: "Lockout",
        problem:
            "The account already restricts API access, and admits none of this program's certificates. Nothing was changed.",
        remedy:
            "Check that no other component or stack manages this account, and that a `Provider` has the intended settings. " +
            `If the component was renamed, give its old name in the ${nameArgument("aliases")} option. If its state was lost, deploy from a ` +
            `backup address, or configure a certificate that is still admitted (\`${nameSetting("x509CertPath")}\`, \`${nameSetting("x509KeyPath")}\`): see ${locatePage("docs/emergency/lost.md")}.`,
        cause,
    });
}
