/**
 * Extends the CertificateAuthority resource for the AccountMfa component, which numbers its authorities: each rotation
 * adds a "generation". A generation in use is never created again, because a new key would lock out its clients.
 */
import {
    AUTHORITY_VALIDITY,
    certificateAuthority,
    type CertificateAuthorityInputs,
    type CertificateAuthorityState,
} from "../../pki/certificate-authority";
import { fingerprintSha1 } from "../../pki/x509/pem";
import { readCertificateDetails } from "../../pki/renewal-timing";
import { NOTHING_CHANGED, type CheckFailure, type Context, type ResourceType } from "../../engine/resource";
import { withFallbackCertificates } from "../lockout/account-access";
import type { OutscaleApi } from "../api/client";
import { NO_EVIDENCE } from "../binding/evidence";
import { isServiceFailure, runIfOnline } from "../binding/online";
import { verifyAccount } from "../binding/verify-account";
import { listRunCertificates } from "../run-state";
import { getComponentRun, initComponentRun } from "./component-run";
import { readHints } from "./hints";
import { findGenerationPem } from "./saved-outputs";
import { ignoreIf } from "../../shared/errors";
import { nameArgument } from "../../shared/text/naming";
import { readCasByFingerprint } from "../rule/rule-calls";

interface Recovery {
    /** The certificate of a previous generation whose resource was lost. It stays accepted, but has no private key. */
    readonly recoveredPem?: string | undefined;
}

export const authorityGeneration: ResourceType<
    CertificateAuthorityInputs & Recovery,
    CertificateAuthorityState & Recovery,
    OutscaleApi
> = {
    ...certificateAuthority,

    async checkInRun(inputs, oldInputs, context) {
        const result = certificateAuthority.check(inputs, context.now(), oldInputs);
        // Hints are facts that AccountMfa adds to its children's inputs. `hints.part` is the generation's number.
        const hints = readHints(inputs);
        if (hints?.part === undefined || result.failures.length > 0) return result;
        const failures = await initComponentRun(hints, context);
        if (failures.length > 0) return { ...result, failures };
        const { savedOutputs } = getComponentRun(hints.component, context);
        // If the last deployment's outputs list this generation but the resource is new, the key was lost.
        const isNew = Object.keys(oldInputs).length === 0;
        const savedPem = isNew && savedOutputs ? findGenerationPem(savedOutputs, hints.part) : undefined;
        const successorPem = savedOutputs && findGenerationPem(savedOutputs, String(Number(hints.part) + 1));
        const isReturning = isNew && savedPem === undefined && successorPem !== undefined;
        // A key file outlives its generation, and would be used again. Without one, the generation gets a new key.
        if (isReturning && hints.isIssuing !== true && result.inputs.privateKeyFile !== undefined)
            return { ...result, failures: [returningKeyFailure(hints.part)] };
        const lostPem = savedPem && (await isOnAccount(savedPem, context)) ? savedPem : undefined;
        const recoveredPem = typeof oldInputs.recoveredPem === "string" ? oldInputs.recoveredPem : lostPem;
        if (recoveredPem === undefined) return result;
        // The newest generation issues the certificates, so it cannot work without its key.
        if (hints.isIssuing === true) return { ...result, failures: [lostKeyFailure(Number(hints.part))] };
        return { ...result, inputs: { ...result.inputs, recoveredPem } };
    },

    diff(state, inputs, now) {
        if (state.recoveredPem !== undefined) return NOTHING_CHANGED;
        const diff = certificateAuthority.diff(state, inputs, now);
        if (state.privateKeyPem === undefined || inputs.privateKeyFile === undefined) return diff;
        const note = `The private key of the CA "${state.commonName}" is removed from the state. The state's history and backups keep it, so stop accepting this CA once its clients have certificates from a new one.`;
        return { ...diff, note };
    },

    create(inputs, context) {
        if (inputs.recoveredPem === undefined) return certificateAuthority.create(inputs, context);
        const details = readCertificateDetails(inputs.recoveredPem);
        const state = { ...inputs, validity: inputs.validity ?? AUTHORITY_VALIDITY, ...details };
        return Promise.resolve({ id: details.fingerprintSha1, state });
    },

    update: (id, state, inputs, context) =>
        state.recoveredPem === undefined
            ? certificateAuthority.update(id, state, inputs, context)
            : Promise.resolve(state),
};

/** Checks whether the authority is still uploaded, as `destroy --target` may delete it. True if unreachable. */
async function isOnAccount(pem: string, context: Context<OutscaleApi>): Promise<boolean> {
    const isUploaded = await runIfOnline(context, async (onlineContext) => {
        const clientCertificates = listRunCertificates(onlineContext);
        const api = withFallbackCertificates(onlineContext.client, { clientCertificates });
        // Throws if the credentials belong to another account than the stack's.
        await verifyAccount(api, NO_EVIDENCE, false, onlineContext);
        return (await readCasByFingerprint(api, fingerprintSha1(pem))).length > 0;
    }).catch(ignoreIf(isServiceFailure));
    return isUploaded ?? true;
}

function returningKeyFailure(generation: string): CheckFailure {
    const reason = `This change would bring back generation ${generation} of the CA from its key file. Its certificates would work again, even if they have leaked. Set ${nameArgument("authority.keepPrevious", "false")} until you raise ${nameArgument("authority.generation")}.`;
    return { property: "authority", reason };
}

function lostKeyFailure(generationNumber: number): CheckFailure {
    const reason = [
        `Generation ${generationNumber} of the CA is to be replaced, or its key is no longer in the state.`,
        "A new key would lock out everyone who holds one of its certificates. Nothing was changed.",
        `  To get a new key:   set ${nameArgument("authority.generation")} to ${generationNumber + 1}, and run \`pulumi up\` without`,
        `                      \`--replace\`. Existing certificates work until you set ${nameArgument("authority.keepPrevious", "false")}.`,
    ].join("\n");
    return { property: "authority", reason };
}
