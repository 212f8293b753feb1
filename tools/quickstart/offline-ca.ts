/** Runs the steps of an offline CA that the `vault` and `gateway` quickstarts share. */
import { csrArguments, EC, YES, type Operator } from "../../test/support/pki/signing";
import type { UpResult } from "../pulumi/engine";
import { runStep, type QuickstartContext } from "./steps";

/** The only domain that the intermediate CA may issue for. */
export const DOMAIN = "internal.example.org";

/** Writes root.pem and intermediate.pem, with their keys, into the operator's folder. */
export function createOfflineCa(context: QuickstartContext, offlineCa: Operator): Promise<void> {
    return runStep(context, "creating a root and an intermediate CA, in an offline folder", async () => {
        const subject = ["--common-name", "Example Root CA", "--organization", "Example", "--country", "FR"];
        await offlineCa.signed("root", ...subject, "--key", "root.key", "--out", "root.pem", ...YES);
        offlineCa.request("intermediate", "/O=Example/CN=Example Intermediate", EC);
        const constraintArgs = ["--permitted-dns", DOMAIN, ...YES];
        await offlineCa.signed(...csrArguments("intermediate", "intermediate", "root", ...constraintArgs));
    });
}

/** Signs the update's output `request`, and writes issuer.pem. */
export async function signIssuer(
    context: QuickstartContext,
    offlineCa: Operator,
    { outputs }: UpResult,
): Promise<void> {
    offlineCa.write("issuer.csr", String(outputs.request?.value));
    await runStep(context, "portcullis sign csr, offline", () =>
        offlineCa.signed(...csrArguments("issuer", "issuer", "intermediate", ...YES)),
    );
}
