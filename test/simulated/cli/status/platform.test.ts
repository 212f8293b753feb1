/** The report of `portcullis status` on stacks with many components, which share certificates. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeAll, beforeEach, describe, expect, jest, test } from "@jest/globals";
import { assessStack } from "../../../../cli/status/assess";
import type { StackReport } from "../../../../cli/status/report";
import { formatReport } from "../../../../cli/status/text";
import { parseStateDetails } from "../../../../provider/engine/state/exported-state";
import { HsmCluster } from "../../../../sdk/cloudhsm";
import { OfflineAuthority, VaultCluster, VaultInitialization } from "../../../../sdk/vault";
import { runPulumiProgram } from "../../../../tools/quickstart/program";
import { currentAuthority, DAY } from "../../../support/pki/certificates";
import { makePgpHolders } from "../../../support/pki/pgp-holders";
import { certified, makeTiers } from "../../../support/pki/tiers";
import { assertSays, readBlock } from "../../../support/shared/pages";
import { EXAMPLE_CONFIG } from "../../../support/shared/releases/vault-example";
import { exportMockedStack } from "../../../support/status/mocked-export";
import { clusterArgs, SERVER_NAME } from "../../../support/vault/cluster/cluster-arguments";
import { ceremony, LEAST as LEAST_HSM } from "../../../unit/components/cloudhsm/hsm-cluster/fixture";
import { loadReferenceProgram } from "../../sdk/testing/reference-programs";

const LIMIT = 120_000;

const inDays = (days: number) => ({ notAfter: new Date(Date.now() + days * DAY) });

function assess(state: string, days = 30, now = new Date()): StackReport {
    const until = new Date(now.getTime() + days * DAY);
    return assessStack(parseStateDetails(state, "state.json"), { now, until });
}

/** Deploys the Vault example with all certificates handed in, and the reference's programs for SSH and federation. */
async function exportPlatform(folder: string): Promise<string> {
    const tiers = await makeTiers();
    const permittedDnsDomains = ["priv.cloud.example.org", "vault.cloud.example.org", "cluster.local"];
    const pem = await certified("intermediate", tiers.intermediate.request, tiers.root, {
        permittedDnsDomains,
    });
    const names = { dnsNames: ["vault.cloud.example.org"], ipAddresses: ["127.0.0.1"] };
    const administrator = await (await currentAuthority()).issue("platform", inDays(90));
    const [alice, bob, carol] = (await makePgpHolders(3)).holders.map(({ publicKey }) => publicKey);
    const files = {
        "root-ca.pem": tiers.root.pem,
        "intermediate-ca.pem": pem,
        "vault.pem": await certified("server", tiers.server.request, tiers.intermediate, {
            names,
            ...inDays(365),
        }),
        "issuer.pem": await certified("issuer", tiers.issuer.request, tiers.intermediate, inDays(730)),
        "administrator.pem": administrator.certificatePem,
        "alice.asc": alice,
        "bob.asc": bob,
        "carol.asc": carol,
    };
    for (const [name, text = ""] of Object.entries(files)) writeFileSync(join(folder, name), text);
    const others = await Promise.all(
        ["ssh-key-rotation.ts", "federated-credentials.ts"].map(loadReferenceProgram),
    );
    const program = () => [runPulumiProgram("examples/vault/index.ts"), ...others.map((run) => run())];
    const binary = JSON.stringify(EXAMPLE_CONFIG.binary);
    const config = { "project:folder": folder, "project:binary": binary, "aws:region": "eu-west-3" };
    return exportMockedStack(program, { config });
}

function silence(): void {
    for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
}
beforeEach(silence);
afterEach(() => void jest.restoreAllMocks());

describe("the Vault example with SSH and federation", () => {
    let state: string;
    beforeAll(async () => {
        silence();
        const folder = mkdtempSync(join(tmpdir(), "portcullis-status-"));
        state = await exportPlatform(folder).finally(() => {
            rmSync(folder, { recursive: true });
        });
    }, LIMIT);

    test.each([30, 100, 5_000])(
        "has every gate and every step that is due, and otherwise fits on a screen: --within %dd",
        (days) => {
            const report = assess(state, days);
            const screen = formatReport(report);
            const lines = screen.trimEnd().split("\n");
            const due = report.expiries.filter(({ state: own }) => own === "attention");
            const unwrapped = screen.replaceAll(/\s+/g, " ");
            expect(
                due.filter(({ what, renewal }) => !unwrapped.includes(what) || !unwrapped.includes(renewal)),
            ).toEqual([]);
            expect(
                screen
                    .replace(/^Expires within[^]*?\n\n/m, "")
                    .replace(/^Notes and warnings[^]*?\n\n/m, "")
                    .trimEnd()
                    .split("\n").length,
            ).toBeLessThanOrEqual(40);
            expect(lines.filter((line) => line.length > 80)).toEqual([]);
            expect(unwrapped).toMatch(
                /in 89 days \S+ example-vault: the certificate of the administrator "platform"/,
            );
            expect(screen).toMatch(/: The nodes' image is \d days? old/);
            expect(unwrapped.includes("beside its `certificateFile`")).toBe(days > 90);
            expect(screen.match(/^Access to \S[^]*?\n {2}on lock-out {3}\S.*\.$/gm)).toHaveLength(7);
            expect(screen).toContain(
                'Access to the administration of Vault "example-vault-initialization": platform.',
            );
        },
    );

    test("a year on, opens no gate of Vault, whose server's certificate has expired", () => {
        const listOpen = (text: string, days: number) =>
            assess(text, 30, inDays(days).notAfter).gates.flatMap(({ title, entries }) =>
                entries.length > 0 && title.includes("Vault") ? title : [],
            );
        expect(listOpen(state, 364)).toHaveLength(3);
        expect(listOpen(state, 366)).toEqual([]);
        // Without a cluster, only the authority knows the nodes' certificate.
        const withoutCluster = state.replaceAll("VaultCluster", "OwnCluster");
        expect([364, 366].map((days) => listOpen(withoutCluster, days).join().includes("nodes"))).toEqual([
            true,
            false,
        ]);
    });

    test("has everything else in --details", () => {
        const report = assess(state);
        const text = formatReport(report, { details: true }).replaceAll(/\s+/g, " ");
        const omitted = [
            ...report.expiries.map(({ renewal }) => renewal),
            ...report.gates.flatMap(({ recovery, unchecked }) => [recovery, ...unchecked]),
        ];
        expect(omitted.filter((part) => !text.includes(part))).toEqual([]);
    });

    test("has the root, the intermediate and the server's certificate once, with their files", () => {
        const { expiries } = assess(state);
        const listSteps = (tier: RegExp) =>
            expiries.filter(({ what }) => tier.test(what)).map(({ renewal }) => renewal);
        expect([/^the server/, /intermediate/, /root|authority/].map(listSteps)).toEqual([
            [expect.stringMatching(/replace vault\.pem, and run `pulumi up`\.$/)],
            [expect.stringMatching(/replace intermediate-ca\.pem, and run `pulumi up`\.$/)],
            [expect.stringMatching(/new root.*\/docs\/operate\/pki\.md\)?\.$/)],
        ]);
    });

    test.each([0, 40 * 365])(
        "names only ProductionVault's files, arguments and outputs after %i days",
        (days) => {
            const { expiries } = assess(state, 30, inDays(days).notAfter);
            const steps = expiries.map(({ renewal }) => renewal).join("\n");
            expect(steps).toMatch(/`issuerRequest`.* replace issuer\.pem/);
            expect(steps).not.toMatch(/`(signed|trustedRoots|revocation|generation)|VaultPki/);
        },
    );

    test("names the arguments, and all that must get a certificate, if a program wires the parts", () => {
        const { expiries } = assess(state.replaceAll("portcullis:index:ProductionVault", "own:index:Vault"));
        const listSteps = (tier: RegExp) =>
            expiries.filter(({ what }) => tier.test(what)).map(({ renewal }) => renewal);
        expect([/^the server/, /intermediate/, /root|authority/].map(listSteps)).toEqual([
            [expect.stringMatching(/`signed\.server`.* must also reach VaultCluster "example-vault"\.$/)],
            [
                expect.stringMatching(
                    /`signed\.intermediate`.* VaultCluster "example-vault" and VaultPki "example-vault-pki"\.$/,
                ),
            ],
            [
                expect.stringMatching(
                    /new root.* VaultCluster "example-vault", VaultInitialization "example-vault-initialization" and VaultPki "example-vault-pki"\.$/,
                ),
            ],
        ]);
    });

    test("has the gates that docs/reference/commands/status.md shows", () => {
        const sample = readBlock("docs/reference/commands/status.md", "A stack with many gates", "text");
        assertSays(formatReport(assess(state)), sample);
    });
});

test(
    "a development authority's certificates are renewed by Pulumi, whoever uses them",
    async () => {
        const { certificatePem } = await (await currentAuthority()).issue("ada");
        const state = await exportMockedStack(() => {
            const args = { intermediate: {}, server: { dnsNames: [SERVER_NAME] } };
            new OfflineAuthority("vault-ca", { mode: "development", ...args }).whenSigned((files, tls) => {
                new VaultCluster("vault", clusterArgs(tls));
                new VaultInitialization("vault", {
                    address: "https://vault.invalid:8200",
                    secretsManager: { prefix: "vault/shares", region: "eu-west-3" },
                    administrators: [{ name: "ada", certificatePem }],
                    node: { authorityPem: files["root-ca.pem"], dnsNames: [SERVER_NAME] },
                });
            });
        });
        const steps = assess(state).expiries.flatMap(({ what, renewal }) =>
            what.includes('"ada"') ? [] : renewal,
        );
        expect(steps).toEqual(
            Array(3).fill(
                expect.stringMatching(/^Run `pulumi up --refresh` in its last 30 days\. The new one/),
            ),
        );
    },
    LIMIT,
);

test(
    "a root that two HSM clusters share keeps the step that each of them needs",
    async () => {
        const { cluster, issuer } = ceremony();
        const state = await exportMockedStack(() =>
            ["one", "two"].map(
                (name) => new HsmCluster(name, { ...LEAST_HSM, signed: { cluster, authority: issuer } }),
            ),
        );
        expect(
            assess(state)
                .expiries.filter(({ what }) => what.includes("authority"))
                .map(({ renewal }) => renewal),
        ).toEqual([
            expect.stringMatching(
                /^Declare a new HsmCluster.* For HsmCluster "\w+": Declare a new HsmCluster/,
            ),
        ]);
    },
    LIMIT,
);
