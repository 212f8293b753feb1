/** Which deployed issuers must keep one of their CAs. */
import { expect, test } from "@jest/globals";
import { listCaBundles } from "../../../../../components/kubernetes/cert-issuers/gains";
import type { ParsedIssuersArgs } from "../../../../../components/kubernetes/cert-issuers/schema";
import { WAIT_ANNOTATIONS } from "../../../../../components/kubernetes/readiness";
import { createChildReader } from "../../../../../components/shared/access/gains";

const metadata = { annotations: WAIT_ANNOTATIONS };
const withReady = (status: string) => ({ conditions: [{ type: "Ready", status }] });

test.each<[string, Record<string, unknown>, boolean]>([
    ["is ready", { metadata, status: withReady("True") }, true],
    ["has failed its wait", { metadata, status: withReady("False") }, false],
    ["was not waited for, and may be ready by now", { status: withReady("False") }, true],
    ["reads its CAs from a Secret", { spec: { vault: { caBundleSecretRef: { name: "ca" } } } }, false],
])("an issuer that %s", (_title, outputs, isCompared) => {
    const child = { urn: "", type: "", suffix: "main", formerName: undefined, outputs };
    // The cast leaves out only arguments that the function does not read.
    const args = { vault: { main: {} } } as unknown as ParsedIssuersArgs;
    expect(
        listCaBundles(args, createChildReader([child])).some(([, deployed]) => deployed !== undefined),
    ).toBe(isCompared);
});
