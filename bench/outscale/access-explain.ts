/** Measures how the CPU time of `portcullis access explain` grows from 250 to 1,000 access rules and identities. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { RunningEmulator } from "../../emulators/outscale";
import { fingerprintSha1 } from "../../provider/pki/x509/pem";
import { currentAuthority } from "../../test/support/pki/certificates";
import { runPortcullis } from "../../test/support/shared/portcullis";
import type { Benchmark } from "../figure";
import { summarizePairs, type Pair } from "../pairs";

/** The number of rules, and of identities, in the large and the small account. */
const LARGE_COUNT = 1_000;
const SMALL_COUNT = 250;
/** Several identities share each certificate, because issuing certificates is slow. */
const CERTIFICATE_COUNT = 50;
const ROUNDS = 3;
/** The CPU time limit for the large account. */
const MAX_CPU_SECONDS = 2;

export const accessExplain: Benchmark = {
    name: "access-explain-1000",
    // The goal limits the ratio of the large account's time to the small account's. Quadratic growth is allowed,
    // because each identity is checked against each rule.
    goal: { atMost: (LARGE_COUNT / SMALL_COUNT) ** 2 },
    async measure(scope) {
        scope.progress.step(`explaining ${LARGE_COUNT} rules and identities`);
        const emulator = await scope.startEmulator();
        const folder = scope.createFolder();
        const authority = await currentAuthority();
        const certificates = await Promise.all(
            Array.from({ length: CERTIFICATE_COUNT }, (_, index) => authority.issue(`client-${index}`)),
        );
        writeFileSync(join(folder, "ca.pem"), authority.certificatePem);
        writeFileSync(
            join(folder, "cpu.cjs"),
            `process.on("exit", () => require("node:fs").writeFileSync("cpu.json", JSON.stringify(process.cpuUsage())));`,
        );
        const measureCpuSeconds = async (count: number): Promise<number> => {
            seedAccount(emulator, authority.certificatePem, count);
            const identities = indices(count).map((index) =>
                index % 2 === 0
                    ? { name: `office ${index}`, sourceIp: formatIpAddress(index) }
                    : {
                          name: `person ${index}`,
                          certificatePem: certificates[index % CERTIFICATE_COUNT]?.certificatePem,
                      },
            );
            writeFileSync(join(folder, "identities.json"), JSON.stringify(identities));
            const { code, out, err } = await runPortcullis(
                [
                    ...["access", "explain", "--endpoint", emulator.endpoint, "--ca-file", emulator.caFile],
                    ...["--authority", "ca.pem", "--identities", "identities.json"],
                ],
                {
                    directory: folder,
                    environment: { OSC_ACCESS_KEY: emulator.accessKey, OSC_SECRET_KEY: emulator.secretKey },
                    preload: join(folder, "cpu.cjs"),
                },
            );
            // The report says "N of N: " when every identity has access.
            if (code !== 0 || !out.includes(`${count} of ${count}: `)) {
                throw new Error(`the command did not report access for every identity: ${err}`);
            }
            // The preloaded cpu.cjs wrote this file from `process.cpuUsage()`.
            const usageJson = readFileSync(join(folder, "cpu.json"), "utf8");
            const { user, system } = JSON.parse(usageJson) as NodeJS.CpuUsage;
            return (user + system) / 1e6;
        };
        const pairs: Pair[] = [];
        while (pairs.length < ROUNDS) {
            const [largeSeconds, smallSeconds] = [
                await measureCpuSeconds(LARGE_COUNT),
                await measureCpuSeconds(SMALL_COUNT),
            ];
            pairs.push({ subject: largeSeconds * 1_000, baseline: smallSeconds * 1_000 });
        }
        const isSlow = Math.min(...pairs.map(({ subject }) => subject)) >= MAX_CPU_SECONDS * 1_000;
        return {
            ...summarizePairs(pairs),
            ...(isSlow && { shortfall: `not below ${MAX_CPU_SECONDS} s of processor time` }),
        };
    },
};

/** Fills the account with `count` rules, half by IP address and half by common name, and a rule for localhost. */
function seedAccount({ account }: RunningEmulator, caPem: string, count: number): void {
    const CaId = `ca-${"1".repeat(32)}`;
    const formatRuleId = (index: number): string => `aar-${index.toString().padStart(32, "0")}`;
    const localhostRule = { CaIds: [], Cns: [], IpRanges: ["127.0.0.0/8"], Description: "here" };
    account.restore({
        ...account.snapshot(),
        cas: [{ CaId, CaPem: caPem, CaFingerprint: fingerprintSha1(caPem), Description: "" }],
        rules: [
            { ApiAccessRuleId: formatRuleId(count), ...localhostRule },
            ...indices(count).map((index) => ({
                ApiAccessRuleId: formatRuleId(index),
                Description: `rule ${index}`,
                ...(index % 2 === 0
                    ? { CaIds: [], Cns: [], IpRanges: [`${formatIpAddress(index)}/32`] }
                    : { CaIds: [CaId], Cns: [`client-${index % CERTIFICATE_COUNT}`], IpRanges: [] }),
            })),
        ],
    });
}

function formatIpAddress(index: number): string {
    return `10.0.${index >> 8}.${index & 255}`;
}

function indices(count: number): readonly number[] {
    return Array.from({ length: count }, (_, index) => index);
}
