/** Every component of every release has a provider for this package's resources where default ones are disabled. */
import { readFileSync, writeFileSync, copyFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, resolve } from "node:path";
import { afterEach, beforeEach, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { pki, Provider } from "../../../sdk";
import { parseTypeToken } from "../../../sdk/testing/resource-types";
import { parseProviderName } from "../../../sdk/testing/state";
import { simulate } from "../../support/shared/ordinary/simulate";
import { releasesWith } from "../../support/shared/releases/releases";
import { tlsFiles } from "../../support/vault/cluster/cluster-arguments";
import { useTemporaryFolders } from "../../unit/cleanup";

const DECLARED = "portcullis-stack-settings";
const createFolder = useTemporaryFolders();

beforeEach(() => {
    for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
});
afterEach(() => void jest.restoreAllMocks());

/** Loads a release's program with the sources in place of the built package. */
function loadProgram(folder: string): () => void {
    const copy = createFolder();
    const text = readFileSync(join(folder, "components.ts"), "utf8");
    writeFileSync(join(copy, "components.ts"), text.replaceAll('"pulumi-portcullis', `"${resolve("sdk")}`));
    copyFileSync(join(folder, "root.pem"), join(copy, "root.pem"));
    // Each release's file exports this function.
    return (createRequire(__filename)(join(copy, "components.ts")) as { declareAll: () => void }).declareAll;
}

/** Returns the names of the providers that this package's resources have. */
async function listProviders(program: () => void, disabled: string[], isPlugin: boolean): Promise<string[]> {
    const { certificate, privateKey, authorities } = await tlsFiles();
    const [root, server] = [authorities, certificate].map((pem) => `${pem.trim()}\n`);
    const certificates = { root, intermediate: root, server };
    const outputs = {
        previous: [],
        answered: {},
        certificates,
        certPem: certificate,
        privateKeyPem: privateKey,
        privateKeyPemPkcs8: privateKey,
    };
    const configured = (): void => {
        pulumi.runtime.setConfig("pulumi:disable-default-providers", JSON.stringify(disabled));
        pulumi.runtime.setConfig("portcullis:plugin", String(isPlugin));
        program();
    };
    const { state, refusal } = await simulate(new Map(), configured, {
        isMocked: true,
        outputs: ({ type }) => (/^(aws|kubernetes):/.test(type) ? undefined : outputs),
    });
    expect(refusal).toBeUndefined();
    const own = [...state.values()].filter(
        ({ type, isCustom }) => isCustom && parseTypeToken(type) !== undefined,
    );
    return [...new Set(own.map(({ provider }) => parseProviderName(provider) || "default"))].sort();
}

test.each([...releasesWith("components.ts")])(
    "the components of $name share one declared provider",
    async ({ folder }) => {
        for (const isPlugin of [false, true])
            expect(await listProviders(loadProgram(folder), ["*"], isPlugin)).toEqual([DECLARED]);
    },
    120_000,
);

test.each([
    [["aws", " pulumi-nodejs"], false, DECLARED],
    [["portcullis"], true, DECLARED],
    [["aws", "portcullis"], false, "default"],
    [["pulumi-nodejs"], true, "default"],
])(
    "with %j disabled and the plugin %s, the provider is %s, beside the program's own",
    async (disabled, isPlugin, name) => {
        const program = (): void => {
            new pki.CertificateAuthority("one", { commonName: "one", keyAlgorithm: "EC-P256" });
            new pki.CertificateAuthority(
                "two",
                { commonName: "two", keyAlgorithm: "EC-P256" },
                { provider: new Provider("portcullis") },
            );
        };
        expect(await listProviders(program, disabled, isPlugin)).toEqual([name, "portcullis"].sort());
    },
);
