/** Refuses a certificate for a key that the stack does not have, which would otherwise fail halfway through an update. */
import { isAbsolute } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { isInlineProgram } from "../../../provider/engine/classes/engine";
import { readKeyFile } from "../../../provider/pki/key-file";
import { hasSameKey } from "../../../provider/pki/x509/issuance";
import { keyMatchesCertificate } from "../../../provider/pki/x509/keys";
import { parseCertificate } from "../../../provider/pki/x509/parsed-certificate";
import { findCertificateBlocks } from "../../../provider/pki/x509/pem";
import { readRequest } from "../../../provider/pki/x509/request";
import { PortcullisError } from "../../../provider/shared/errors";
import { throwIfFailures } from "../../../provider/shared/invalid-args";
import { chooseWording, quoteArgument } from "../../../provider/shared/text/naming";
import { valueIfKnown } from "../../shared/arguments/plain-values";
import type { DeployedContext } from "../../shared/children/context";
import { knowsStackKeys, LOST_STATE_HINT } from "../keep-signed";
import type { OfflineAuthorityArgs, SignedArgs } from "./args";
import { checkSignedArgs } from "./schema";

const requestSchema = z.object({ requestPem: z.string() });
const deployedSchema = requestSchema.extend({ previous: z.array(requestSchema) });

export async function checkSignedKeys(
    { kind, name, readChildren }: DeployedContext,
    { intermediate }: OfflineAuthorityArgs,
    certificates: SignedArgs,
): Promise<void> {
    if (!knowsStackKeys()) return;
    const children = await readChildren();
    // Once there is a CSR to sign again, SignedCertificates names all faults at once.
    const hasOtherFaults = checkSignedArgs(certificates).problems.some(({ isExpired }) => isExpired !== true);
    const findProblem = async (tier: "intermediate" | "server"): Promise<string | undefined> => {
        const [pem] = findCertificateBlocks(certificates[tier] ?? "");
        if (pem === undefined || (tier === "intermediate" && intermediate.request !== undefined))
            return undefined;
        const deployed = children.filter(({ suffix }) => suffix === `${tier}-request`);
        if (deployed.some(({ outputs }) => hasOtherFaults || mayHaveKey(outputs, pem))) return undefined;
        const step =
            deployed.length === 0
                ? `${chooseWording("Leave it out", "Move it away, with any issuer.pem")}, run \`pulumi up\`, and sign the CSR in the output ${quoteArgument(`requests.${tier}`)}. ${LOST_STATE_HINT}`
                : `Replace it with a certificate for this CSR: pulumi stack export | jq -r '.deployment.resources[] | select(.urn | endswith("::${name}-${tier}-request")).outputs.requestPem'`;
        const problem = `The certificate is for a key that this stack does not have. ${step}`;
        return tier === "server" ? problem : checkKeyFile(intermediate.privateKeyFile, pem, problem);
    };
    const failures = [];
    for (const tier of ["intermediate", "server"] as const) {
        const reason = await findProblem(tier);
        if (reason !== undefined) failures.push({ property: `signed.${tier}`, reason });
    }
    throwIfFailures(kind, name, failures);
}

/** If the outputs cannot be read, SignedCertificates compares the keys. */
function mayHaveKey(outputs: unknown, pem: string): boolean {
    const deployed = deployedSchema.safeParse(outputs).data;
    const certificate = parseCertificate(pem);
    if (deployed === undefined) return true;
    return [deployed, ...deployed.previous].some(({ requestPem }) =>
        hasSameKey(readRequest(requestPem, "request"), certificate),
    );
}

/** An intermediate may bring its key in the key file. Returns undefined if it does, or if only the update can tell. */
async function checkKeyFile(
    given: OfflineAuthorityArgs["intermediate"]["privateKeyFile"],
    pem: string,
    problem: string,
): Promise<string | undefined> {
    if (given === undefined) return problem;
    const file = await valueIfKnown(pulumi.output(given));
    // An inline program does not run in its providers' folder.
    if (file === undefined || (isInlineProgram() && !isAbsolute(file.path))) return undefined;
    try {
        const key = await readKeyFile(file, file.path);
        if (key === undefined)
            return `${problem}\n    To keep this CA instead, put its encrypted key into ${file.path}.`;
        return keyMatchesCertificate(key, pem) ? undefined : problem;
    } catch (error) {
        if (!(error instanceof PortcullisError)) throw error;
        // A preview need not have the passphrase.
        return error.code === "InvalidConfiguration" ? undefined : error.message;
    }
}
