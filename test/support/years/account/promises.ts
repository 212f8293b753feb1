/** Compares what `up` and `status` print with what the emulated account does. */
import assert from "node:assert/strict";
import { createHash, type X509Certificate } from "node:crypto";
import { z } from "zod";
import type { SimulatedStack } from "../simulated-stack";
import { formatSource, listAdmitted, type Credential } from "./credentials";
import { readSection, unwrap, type Steps } from "./printed-steps";

interface Scene {
    readonly stack: SimulatedStack;
    readonly held: ReadonlyMap<string, Credential>;
    readonly issued: ReadonlyMap<string, Credential>;
    readonly newest: ReadonlyMap<string, Credential>;
}

const listSchema = z.array(
    z.object({
        holder: z.string(),
        serialNumber: z.string(),
        keyFingerprint: z.string(),
        notAfter: z.string(),
    }),
);
const fingerprints = new WeakMap<X509Certificate, string>();

export function assertNobodyRefused({ stack, held }: Scene): void {
    const admitted = listAdmitted(stack, held.values());
    for (const [source, credential] of held)
        assert.ok(admitted.includes(credential), `The holder of ${source} is refused.`);
}

/** The update names each credential that it issues, and no deadline after the end of the one in use. */
export function assertAnnounced({ stack, held }: Scene, credential: Credential, { handovers }: Steps): void {
    const source = formatSource(credential);
    const handover = handovers.findLast((item) => formatSource(item) === source);
    assert.ok(handover, `The update does not say who must get ${source}.`);
    const earlier = held.get(source);
    if (earlier === undefined || listAdmitted(stack, [earlier]).length === 0) return;
    assert.ok(handover.deadline, `The update has no deadline for ${source}.`);
    if (earlier.certificate !== undefined)
        assert.ok(
            handover.deadline <= formatEnd(earlier.certificate),
            `The deadline of ${source} is too late.`,
        );
}

/** `status` is not quiet while somebody depends on an earlier credential. */
export function assertReminded({ held, newest }: Scene, exitCode: number, details: string): void {
    for (const [source, { id, name }] of held) {
        if (newest.get(source)?.id === id) continue;
        const isNamed = readSection(details, "New credentials to hand out:").includes(`"${name}"`);
        assert.ok(exitCode === 20 && isNamed, `status does not ask to hand over ${source}:\n${details}`);
    }
}

/** Whatever gets in is listed, and nothing that is listed as getting in is refused. */
export function assertListed({ stack, issued, newest }: Scene, details: string): void {
    const admitted = listAdmitted(stack, issued.values());
    const list = listSchema.parse(stack.outputs.validCertificates);
    const [text, replaced] = [unwrap(details), readSection(details, "Replaced, but still valid:")];
    const callers = / allowed (.*?) on lock-out /.exec(text)?.[1]?.split(/\W+/) ?? [];
    for (const [id] of replaced.matchAll(/\b(?:[\dA-F]{8}|[\dA-Z]{20})\b/g))
        assert.ok(
            admitted.some((item) => item.id === id),
            `${id} is refused, but listed:\n${details}`,
        );
    for (const credential of issued.values()) {
        const { id, name, certificate } = credential;
        const verify = (isTrue: boolean, problem: string): void => {
            if (!isTrue) assert.fail(`${id} of ${name} ${problem}:\n${details}`);
        };
        if (!admitted.includes(credential)) {
            const hasAnother = admitted.some((other) => other.name === name);
            verify(hasAnother || !callers.includes(name), "is refused, but the gate opens to its holder");
        } else if (certificate === undefined) verify(text.includes(id), "gets in, but is not listed");
        else {
            const current = `${formatEnd(certificate).slice(0, 10)} account: the certificate of the client "${name}"`;
            const isCurrent = newest.get(formatSource(credential))?.id === id;
            verify(isCurrent ? text.includes(current) : replaced.includes(id), "gets in, but is not listed");
            verify(callers.includes(name), "gets in, but the gate does not open to its holder");
            const { serialNumber } = certificate;
            assert.deepEqual(
                list.find((item) => item.serialNumber === serialNumber),
                {
                    holder: name,
                    serialNumber,
                    keyFingerprint: hashKey(certificate),
                    notAfter: formatEnd(certificate),
                },
            );
        }
    }
}

function formatEnd({ validTo }: X509Certificate): string {
    return new Date(validTo).toISOString();
}

function hashKey(certificate: X509Certificate): string {
    const fingerprint =
        fingerprints.get(certificate) ??
        createHash("sha256")
            .update(certificate.publicKey.export({ type: "spki", format: "der" }))
            .digest("hex");
    fingerprints.set(certificate, fingerprint);
    return fingerprint;
}
