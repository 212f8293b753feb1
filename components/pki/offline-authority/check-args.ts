/** Validates OfflineAuthority's arguments before any resource is declared. */
import { certificateRequest } from "../../../provider/pki/certificate-request";
import { checkSignedCertificates, type SignedCheckResult } from "../../../provider/pki/offline/check-signed";
import { assertNoPrivateKey } from "../../../provider/pki/x509/pem";
import { normaliseRequest } from "../../../provider/pki/x509/request";
import { PortcullisError } from "../../../provider/shared/errors";
import { collectFailures, throwIfFailures } from "../../../provider/shared/invalid-args";
import type { CheckFailure } from "../../../provider/engine/resource";
import { findChildFailures } from "../../shared/arguments/child-checks";
import type { OfflineAuthorityArgs, SignedArgs } from "./args";
import { rejectOfflineArgs } from "./development";
import { SIGNED_TIERS } from "./signing-steps";
import { buildIntermediateInputs, buildServerInputs } from "./hierarchy";
import { findTrustFailures } from "./trust/declared-trust";

/** @throws PortcullisError `InvalidInput`, which lists every problem */
export function checkArgs(name: string, args: OfflineAuthorityArgs): void {
    if (args.mode === "development") {
        rejectOfflineArgs(args);
        return;
    }
    const failures = [
        ...collectFailures(() => {
            validateIntermediateKey(args);
        }),
        ...(args.intermediate.request === undefined
            ? findCsrInputFailures("intermediate", buildIntermediateInputs(name, args))
            : []),
        ...findCsrInputFailures("server", buildServerInputs(args)),
        ...findSignedFailures(args.signed ?? {}),
        ...findTrustFailures(args),
    ];
    throwIfFailures("OfflineAuthority", name, failures);
}

/** Parses the certificates in `signed`, one per tier of the CA hierarchy, and checks them against each other. */
export function checkSignedArgs(signed: SignedArgs): SignedCheckResult {
    const texts = SIGNED_TIERS.flatMap((tier) => {
        const pem: unknown = signed[tier];
        // Untyped programs can pass any value. A value that is not a string becomes "", which fails to parse.
        return pem === undefined
            ? []
            : [{ tier, property: `signed.${tier}`, pem: typeof pem === "string" ? pem : "" }];
    });
    return checkSignedCertificates(texts, new Date());
}

/**
 * Returns failures only if a value of `signed` is not a certificate or contains a private key. This check cannot wait,
 * because a private key must not reach the Pulumi engine. The SignedCertificates resource reports all other problems
 * later, when it has the CSRs.
 */
function findSignedFailures(signed: SignedArgs): readonly CheckFailure[] {
    const { certificates, problems } = checkSignedArgs(signed);
    if (SIGNED_TIERS.every((tier) => signed[tier] === undefined || certificates[tier] !== undefined))
        return [];
    return problems.map(({ property, problem, remedy }) => ({ property, reason: `${problem} ${remedy}` }));
}

/** Runs the CSR resource's own input checks, and reports each failure under the component's argument name. */
function findCsrInputFailures(tier: "intermediate" | "server", inputs: object): readonly CheckFailure[] {
    return findChildFailures(certificateRequest, "", inputs).map(({ property, reason }) => ({
        // `organization` and `country` are top-level arguments. The others are nested under the tier.
        property: ["organization", "country"].includes(property) ? property : `${tier}.${property}`,
        reason,
    }));
}

/**
 * Requires exactly one source for the intermediate's key: `privateKeyFile`, or `request` (a CSR for a key kept
 * elsewhere).
 */
function validateIntermediateKey({ intermediate: { request, privateKeyFile } }: OfflineAuthorityArgs): void {
    if ((request === undefined) === (privateKeyFile === undefined)) {
        throw new PortcullisError({
            code: "InvalidInput",
            property: "intermediate",
            problem:
                request === undefined
                    ? "intermediate: Its key is missing."
                    : "intermediate: privateKeyFile and request cannot be combined.",
            remedy: "Give either privateKeyFile, for a key in an encrypted file, or request, for a key that is elsewhere.",
        });
    }
    if (request === undefined) return;
    assertNoPrivateKey(request, "intermediate.request");
    // Called only to throw if the CSR is invalid.
    normaliseRequest(request, "intermediate.request");
}
