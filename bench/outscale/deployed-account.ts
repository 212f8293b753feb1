/** Quickly prepares an AccountMfa stack with many clients: deploys one client, and adds the others to the state. */
import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import type { RunningEmulator } from "../../emulators/outscale";
import { clientCertificate, type ClientCertificateState } from "../../provider/pki/client-certificate";
import { storedCertificates } from "../../provider/outscale/stored-certificates";
import { Declarations } from "../../provider/engine/declarations";
import { toDynamicType } from "../../provider/engine/classes/dynamic";
import type { EngineStack } from "../../tools/pulumi/engine";
import { COMPONENT_NAME, createAccountProgram, formatClientName } from "./account-program";
import type { Scope } from "../scope";
import { replaceWithCopies, readOutputs, encodeSecret, withInputs, type ResourceCopy } from "./state";
import { describeHistory } from "../../provider/pki/clients/history";

/** The timeout of the one-client deployment, which allows for a busy machine. */
const UP_TIMEOUT_MS = 10 * 60_000;

const authorityStateSchema = z.object({ certificatePem: z.string(), privateKeyPem: z.string() });
const rulesSchema = z.array(z.looseObject({ name: z.string() }));

/** Creates the deployed stack in `directory`. All clients share the default rule. */
export async function prepareDeployedAccount(
    scope: Scope,
    directory: string,
    clientCount: number,
): Promise<EngineStack> {
    const program = createAccountProgram({ clients: 1, hasRulePerClient: false });
    const emulator = await scope.startEmulator();
    const stack = await scope.createStack("account", program, { emulator, directory });
    await stack.up({ outputs: false, timeoutMs: UP_TIMEOUT_MS });
    const deployment = await stack.exportState({ showSecrets: true });
    const firstClientName = `${COMPONENT_NAME}-client-${formatClientName(0)}`;
    // The cast is safe: the stored outputs are the state that the provider's `create` returned.
    const firstClient = readOutputs(deployment, firstClientName) as unknown as ClientCertificateState;
    const authority = authorityStateSchema.parse(readOutputs(deployment, `${COMPONENT_NAME}-authority-1`));
    const clientStates = [firstClient];
    while (clientStates.length < clientCount)
        clientStates.push(
            await issueCertificate(firstClient, authority, formatClientName(clientStates.length)),
        );

    const copies = clientStates.map((state, index) => toResourceCopy(formatClientName(index), state));
    const holders = clientStates.map((_state, index) => ({
        name: formatClientName(index),
        commonName: formatClientName(index),
    }));
    const rule = { name: "certificate-1", asksForCertificate: true };
    const protect = clientStates.map(({ certificatePem }, index) => ({
        name: formatClientName(index),
        certificatePem,
        authorityPems: [authority.certificatePem],
    }));
    // The default rule admits the clients by their common names.
    const cns = holders.map(({ commonName }) => commonName);
    const settled = storedCertificates.unpack(readOutputs(deployment, `${COMPONENT_NAME}-settled`));
    const rules = rulesSchema
        .parse(settled.rules)
        .map((stored) => (stored.name === rule.name ? { ...stored, cns } : stored));
    const withClients = replaceWithCopies(deployment, toDynamicType(clientCertificate.token), copies);
    const withRule = withInputs(withClients, `${COMPONENT_NAME}-rule-${rule.name}`, {
        cns,
        holders: Object.fromEntries(cns.map((name) => [name, name])),
    });
    setCommonNames(emulator, cns);
    // Two more resources list the clients, and must be updated to match: "-plan" checks the access rules before a
    // change, and "-settled" verifies afterwards that the identities in `protect` still have access.
    const certificateList = protect.flatMap(({ name, certificatePem }) =>
        describeHistory(name, [certificatePem]),
    );
    const withUpdatedPlan = withInputs(withRule, `${COMPONENT_NAME}-plan`, { holders, certificateList });
    const settledInputs = storedCertificates.pack({ rules, protect });
    await stack.importState(withInputs(withUpdatedPlan, `${COMPONENT_NAME}-settled`, settledInputs));
    return stack;
}

/** Makes the account's certificate rule match the state, because a preview also reads the live rules. */
function setCommonNames({ account }: RunningEmulator, cns: readonly string[]): void {
    const rules = account.rules().map((rule) => (rule.Cns.length === 0 ? rule : { ...rule, Cns: cns }));
    account.restore({ ...account.snapshot(), rules });
}

function toResourceCopy(client: string, { commonName, ...issued }: ClientCertificateState): ResourceCopy {
    const { certificatePem, fingerprintSha1, serialNumber, notBefore, notAfter } = issued;
    return {
        name: `${COMPONENT_NAME}-client-${client}`,
        id: serialNumber,
        inputs: { commonName, clientPath: `${COMPONENT_NAME}/${client}` },
        outputs: {
            certificatePem,
            fingerprintSha1,
            serialNumber,
            notBefore,
            notAfter,
            privateKeyPem: encodeSecret(issued.privateKeyPem),
        },
    };
}

/** Issues a certificate with the first client's settings, using the provider's own `create`. */
async function issueCertificate(
    { keyAlgorithm, validity, renewBefore }: ClientCertificateState,
    { certificatePem: authorityCertificatePem, privateKeyPem }: z.output<typeof authorityStateSchema>,
    commonName: string,
): Promise<ClientCertificateState> {
    const inputs = { commonName, authorityCertificatePem, keyAlgorithm, validity, renewBefore };
    const { state } = await clientCertificate.create(
        { ...inputs, authorityPrivateKeyPem: privateKeyPem },
        { client: undefined, now: () => new Date(), declared: new Declarations(), sleep: (ms) => sleep(ms) },
    );
    return state;
}
