/** A team brings files that it has signed before, and reads messages in terms of those files. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, beforeEach, describe, expect, jest, test } from "@jest/globals";
import { encryptPrivateKey } from "../../../../../provider/pki/x509/keys";
import { deploy, preview } from "../../../../../sdk/testing";
import { OfflineAuthority, ProductionVault, VaultPki } from "../../../../../sdk/vault";
import { certified, makeTiers, SERVER_NAMES, type Tiers } from "../../../../support/pki/tiers";
import {
    createAdministrator,
    HOLDER_FILES,
    PRODUCTION_ARGS,
    writeFiles,
} from "../../../../support/vault/production-files";
import { scriptVault } from "../../../../support/vault/scripted-lookups";
import { useEnvironment, useTemporaryFolders } from "../../../../unit/cleanup";
import { useSilentConsole } from "../../aws/watched-stack";
import { hideMocks } from "../../../../unit/components/shared/hide-mocks";
import { LEAST } from "../../../../unit/components/vault/vault-pki/fixture";

useSilentConsole();
const LIMIT = 120_000;
const PASSPHRASE = "purple-monkey-dishwasher";
const [createFolder, setVariable] = [useTemporaryFolders(), useEnvironment()];
let tiers: Tiers;
let folder: string;

const declare =
    (more = {}) =>
    () => {
        const authority = { intermediate: { permittedDnsDomains: [] } };
        return {
            requests: new ProductionVault("main", { ...PRODUCTION_ARGS, folder, authority, ...more })
                .requests,
        };
    };
const withRealKeys =
    (program: () => unknown = declare()) =>
    () => {
        hideMocks();
        program();
    };
const writeKey = async (key: string) => {
    writeFiles(folder, { "intermediate-ca-key.pem": await encryptPrivateKey(key, PASSPHRASE) });
};

beforeAll(async () => {
    tiers = await makeTiers();
}, LIMIT);
beforeEach(async () => {
    folder = createFolder();
    setVariable("INTERMEDIATE_PASSPHRASE", PASSPHRASE);
    writeFiles(folder, {
        ...HOLDER_FILES,
        "root-ca.pem": tiers.root.pem,
        "intermediate-ca.pem": tiers.intermediate.pem,
        "ada.pem": (await createAdministrator("ada")).certificatePem,
        "ben.pem": (await createAdministrator("ben")).certificatePem,
    });
});

test(
    "a new stack takes the key in the default folder only if the program names that folder",
    async () => {
        const before = process.cwd();
        await writeKey(tiers.intermediate.key);
        process.chdir(folder);
        try {
            const inDefault = withRealKeys(declare({ folder: undefined }));
            await expect(preview(inDefault)).rejects.toThrow("Give each stack its own `folder`");
            await (await deploy(declare({ folder: "." }))).preview(inDefault);
            await preview(withRealKeys(declare({ folder: "." })));
        } finally {
            process.chdir(before);
        }
    },
    LIMIT,
);

test(
    "an intermediate with path length 0 is refused until nodes run",
    async () => {
        const writeIntermediate = (pem: string) => {
            writeFiles(folder, { "intermediate-ca.pem": pem });
        };
        const exhausted = await certified("issuer", tiers.intermediate.request, tiers.root);
        writeIntermediate(exhausted);
        await expect(preview(declare())).rejects.toThrow(/intermediate-ca\.pem: .*with path length 1/);
        writeIntermediate(tiers.intermediate.pem);
        writeFiles(folder, { "vault.pem": tiers.server.pem });
        const stack = await deploy(declare());
        writeIntermediate(exhausted);
        expect((await stack.preview(declare())).warnings.join()).toContain("with path length 1");
    },
    LIMIT,
);

describe("a certificate for a key that the stack does not have", () => {
    test(
        "is refused in the first preview, which passes once it is moved away",
        async () => {
            await writeKey(tiers.intermediate.key);
            writeFiles(folder, { "vault.pem": tiers.server.pem });
            await expect(preview(withRealKeys())).rejects.toThrow(
                /ProductionVault "main" is refused:\n.*vault\.pem: .*Move it away/,
            );
            rmSync(join(folder, "vault.pem"));
            await preview(withRealKeys());
        },
        LIMIT,
    );

    test(
        "is an intermediate without its key, with an unencrypted one, or with another",
        async () => {
            await expect(preview(withRealKeys())).rejects.toThrow("put its encrypted key into");
            writeFiles(folder, { "intermediate-ca-key.pem": tiers.intermediate.key });
            await expect(preview(withRealKeys())).rejects.toThrow("Encrypt the key first");
            await writeKey(tiers.root.key);
            await expect(preview(withRealKeys())).rejects.toThrow(
                "intermediate-ca.pem: The certificate is for a key",
            );
            setVariable("INTERMEDIATE_PASSPHRASE", undefined);
            await preview(withRealKeys());
        },
        LIMIT,
    );

    test(
        "is the issuer of a Vault that does not exist yet",
        async () => {
            const stack = await deploy(declare());
            writeFiles(folder, { "vault.pem": tiers.server.pem, "issuer.pem": tiers.issuer.pem });
            await expect(stack.preview(withRealKeys())).rejects.toThrow(/issuer\.pem: .*Move it away/);
        },
        LIMIT,
    );

    test(
        "is told from the stack's own, also in an OfflineAuthority alone",
        async () => {
            const declareAuthority = (server?: string) => () => {
                const signed = { root: tiers.root.pem, intermediate: tiers.intermediate.pem, server };
                const args = {
                    intermediate: { request: tiers.intermediate.request },
                    server: SERVER_NAMES,
                    signed,
                };
                return { csr: new OfflineAuthority("pki", args).requests.server };
            };
            const foreign = withRealKeys(declareAuthority(tiers.server.pem));
            await expect(preview(foreign)).rejects.toThrow(/signed\.server: .*Leave it out/);
            const stack = await deploy(declareAuthority());
            await expect(stack.preview(foreign)).rejects.toThrow("::pki-server-request");
            await stack.preview(
                withRealKeys(
                    declareAuthority(
                        await certified("server", String(stack.outputs.csr), tiers.intermediate),
                    ),
                ),
            );
        },
        LIMIT,
    );

    test(
        "is the issuer of a VaultPki with a new mount",
        async () => {
            const signed = {
                root: tiers.root.pem,
                intermediate: tiers.intermediate.pem,
                issuer: tiers.issuer.pem,
            };
            const program = withRealKeys(() => new VaultPki("pki", { ...LEAST, signed }));
            await expect(preview(program, { mocks: scriptVault({}).mocks })).rejects.toThrow(
                "a key that Vault does not have",
            );
        },
        LIMIT,
    );
});

test(
    "warnings, refusals and the providers' messages name what the program has",
    async () => {
        writeFiles(folder, { "vault.pem": tiers.server.pem });
        const stack = await deploy(declare());
        const shorter = await stack.preview(declare({ cluster: { nodes: 3, audit: { retention: "30d" } } }));
        expect(shorter.warnings.join()).toContain("`cluster.audit.retention` is shorter");
        await expect(stack.preview(declare({ clients: { cidrs: ["10.9.0.0/16"] } }))).rejects.toThrow(
            "`cluster.allowLockout:",
        );

        const log = jest.spyOn(console, "log");
        writeFiles(folder, { "ben-next.pem": (await createAdministrator("ben")).certificatePem });
        const printed = [(await stack.preview(declare())).warnings, log.mock.calls].flat(2).join("\n");
        expect(printed).toContain(`mv ${folder}/ben-next.pem ${folder}/ben.pem`);
        expect(printed).toContain('over the `certificateFile` of "ben"');
        expect(printed).not.toContain('remove "ben"');
    },
    LIMIT,
);
