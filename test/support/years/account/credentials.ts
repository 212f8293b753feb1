/** Takes credentials from a stack's outputs, and tries them at the emulated account, which alone decides who gets in. */
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { z } from "zod";
import { OutscaleAccount } from "../../../../emulators/outscale/account";
import type { SimulatedStack } from "../simulated-stack";
import type { Source } from "./printed-steps";

export const BACKUP_ADDRESS = "192.0.2.10";
const HOME_ADDRESS = "198.51.100.77";

export interface Credential extends Source {
    /** The last digits of a serial number, or the id of an access key. */
    readonly id: string;
    readonly certificate?: X509Certificate;
    /** The private key or the secret key, unless only its holder has it. */
    readonly secret: string | undefined;
}

const outputsSchema = z.object({
    certificates: z.record(
        z.string(),
        z.object({ certificatePem: z.string(), privateKeyPem: z.string().optional() }),
    ),
    accessKeys: z.record(z.string(), z.object({ accessKeyId: z.string(), secretKey: z.string() })),
});

export function formatSource({ output, name }: Source): string {
    return `${output}.${name}`;
}

/** Returns the newest credentials, by their sources. */
export function readCredentials({ outputs }: SimulatedStack): ReadonlyMap<string, Credential> {
    const { certificates, accessKeys } = outputsSchema.parse(outputs);
    const credentials = [
        ...Object.entries(certificates).map(([name, { certificatePem, privateKeyPem }]) =>
            parseCertificate(name, certificatePem, privateKeyPem),
        ),
        ...Object.entries(accessKeys).map(([name, { accessKeyId, secretKey }]): Credential => {
            return { output: "accessKeys", name, id: accessKeyId, secret: secretKey };
        }),
    ];
    return new Map(credentials.map((credential) => [formatSource(credential), credential]));
}

/** A failed update leaves certificates in the state that no output has. */
export function readStoredCertificates({ state }: SimulatedStack): readonly Credential[] {
    return state.resources
        .filter(({ type }) => type.endsWith(":ClientCertificate"))
        .map(({ outputs }) => parseCertificate(String(outputs.commonName), String(outputs.certificatePem)));
}

function parseCertificate(name: string, pem: string, secret?: string): Credential {
    const certificate = new X509Certificate(pem);
    return { output: "certificates", name, id: certificate.serialNumber.slice(-8), certificate, secret };
}

/** A certificate is tried from an address that no rule names, and an access key from the one that needs nothing else. */
export function listAdmitted(
    stack: SimulatedStack,
    credentials: Iterable<Credential>,
): readonly Credential[] {
    const account = new OutscaleAccount();
    account.restore(stack.state.accounts.get("") ?? assert.fail("Nothing is deployed."));
    assert.ok(!account.admits({ sourceAddress: HOME_ADDRESS }), "An access key alone gets in.");
    return [...credentials].filter(({ id, certificate, secret }) =>
        certificate === undefined
            ? account.findSecretKey(id) === secret &&
              account.execute("ReadVms", {}, { sourceAddress: BACKUP_ADDRESS, accessKey: id }).status === 200
            : account.admits({ sourceAddress: HOME_ADDRESS, certificate: certificate.raw }),
    );
}
