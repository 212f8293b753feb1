/** Every program of README and of a start page deploys, and then previews without a warning. */
import { generateKeyPairSync } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { afterAll, beforeAll, expect, jest, test } from "@jest/globals";
import * as root from "../../../sdk";
import * as aws from "../../../sdk/aws";
import * as cloudhsm from "../../../sdk/cloudhsm";
import * as kubernetes from "../../../sdk/kubernetes";
import { deploy, preview, type Program } from "../../../sdk/testing";
import * as vault from "../../../sdk/vault";
import { metadataOf } from "../../support/aws/sign-in/saml-metadata";
import { listBlocks, MANUAL, runSource } from "../../support/shared/pages";
import { createExampleFiles, EXAMPLE_CONFIG } from "../../support/shared/releases/vault-example";
import { CONFIG, loadExample, RUNNER } from "../components/outscale/account-mfa/production-fixture";
import { loadReferenceProgram } from "./testing/reference-programs";
import { OUTSIDE } from "../../support/outscale/outscale";

const LIMIT = 120_000;
const HSM_PAGE = "docs/start/cloudhsm.md";
const PAGES = ["README.md", ...MANUAL.filter((page) => page.startsWith("docs/start/") && page !== HSM_PAGE)];
const PROGRAMS = PAGES.flatMap((page) =>
    listBlocks(page)
        .filter(({ language }) => language === "ts")
        .map(({ heading, code }) => [`${page}, ${heading}`, code] as const),
);

let folder: string;
let files: Readonly<Record<string, string>>;
beforeAll(async () => {
    for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
    [folder, files] = [mkdtempSync(join(tmpdir(), "portcullis-start-")), await createExampleFiles()];
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
}, LIMIT);
afterAll(() => {
    jest.restoreAllMocks();
    rmSync(folder, { recursive: true });
});

function load(source: string, more: object = {}): Program {
    // Each file that a page's program reads holds SAML metadata, a certificate or a public key.
    const certificatePem = files["root-ca.pem"] ?? "";
    const readFile = (path: string) =>
        path.endsWith(".xml") ? metadataOf([{ certificatePem }]) : certificatePem;
    const exported = { ...pulumi, ...root, ...aws, ...kubernetes, ...vault, ...more };
    return () => {
        runSource(source, { ...exported, readFileSync: readFile });
    };
}

async function listWarnings(
    program: Program,
    options: Parameters<typeof deploy>[1],
): Promise<readonly string[]> {
    const { warnings, changes } = await (await deploy(program, options)).preview(program);
    expect(changes).toEqual([]);
    return warnings;
}

test.each(PROGRAMS)(
    "%s",
    async (_title, source) => {
        // The page asks for the reader's own address.
        const program = load(source.replace("platform@example.org", "platform@example-corp.fr"));
        const config = {
            backupAddress: "192.0.2.10/32",
            officeAddress: "192.0.2.10/32",
            runnerAddress: OUTSIDE,
        };
        expect(
            await listWarnings(program, {
                config,
                sourceAddress: OUTSIDE,
                trustedKey: source.includes("secureMode"),
            }),
        ).toEqual([]);
    },
    LIMIT,
);

// Deploying it needs approvals, which test/rehearsal/cloudhsm/first-page.test.ts gives.
test(
    `${HSM_PAGE}, before its approvals`,
    async () => {
        const approvers = ["alice", "bob", "carol", "dave"].map((username) => {
            const { publicKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
            return { username, quorumKey: publicKey.export({ type: "spki", format: "pem" }) };
        });
        const source = listBlocks(HSM_PAGE).find(({ language }) => language === "ts")?.code ?? "";
        const program = load(source, {
            ...cloudhsm,
            readQuorumPolicy: () => ({ approvals: { user: 2, quorum: 2 }, approvers }),
        });
        const { warnings, changes } = await preview(program);
        expect([warnings, changes.some(({ name }) => name === "payments")]).toEqual([[], true]);
    },
    LIMIT,
);

test(
    "examples/outscale-production",
    async () => {
        const program = loadExample("people/ada.csr", "runners/pulumi.csr");
        const config = { ...CONFIG, keepDefaultRule: true };
        expect(await listWarnings(program, { config, sourceAddress: RUNNER })).toEqual([]);
    },
    LIMIT,
);

test(
    "examples/reference/vault-cluster.ts",
    async () => {
        expect(await listWarnings(await loadReferenceProgram("vault-cluster.ts"), {})).toEqual([]);
    },
    LIMIT,
);

test.each(["vault-development", "vault"])(
    "examples/%s",
    async (name) => {
        const read = (file: string) => readFileSync(`examples/${name}/${file}`, "utf8");
        const program = () => {
            const parts =
                name === "vault" ? runSource(read("kubernetes.ts"), { ...pulumi, ...kubernetes }) : {};
            load(read("index.ts"), parts)();
        };
        expect(await listWarnings(program, { config: { ...EXAMPLE_CONFIG, folder } })).toEqual([]);
    },
    LIMIT,
);
