/** Messages name what a ProductionVault's user has written, and leave the user's own values as they are. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, beforeEach, expect, test } from "@jest/globals";
import { assessStack } from "../../../../../cli/status/assess";
import { parseStateDetails } from "../../../../../provider/engine/state/exported-state";
import { deploy, preview } from "../../../../../sdk/testing";
import { ProductionVault, VaultAccess } from "../../../../../sdk/vault";
import { certified, makeTiers, SERVER_NAMES } from "../../../../support/pki/tiers";
import { exportMockedStack } from "../../../../support/status/mocked-export";
import {
    createAdministrator,
    HOLDER_FILES,
    PRODUCTION_ARGS,
    writeFiles,
} from "../../../../support/vault/production-files";
import { useTemporaryFolders } from "../../../../unit/cleanup";
import { useSilentConsole } from "../../aws/watched-stack";

useSilentConsole();
const LIMIT = 120_000;
const HOST = "self-signed.server.example.org";
const createFolder = useTemporaryFolders();
let files: Record<string, string>;
let folder: string;

const declare = (more: object = {}) => {
    const authority = { intermediate: { permittedDnsDomains: [] } };
    return new ProductionVault("main-pki", { ...PRODUCTION_ARGS, folder, authority, ...more });
};
const program = (more?: object) => () => void declare(more);

beforeAll(async () => {
    const { root, intermediate, server, issuer } = await makeTiers();
    files = {
        ...HOLDER_FILES,
        "root-ca.pem": root.pem,
        "intermediate-ca.pem": intermediate.pem,
        "vault.pem": await certified("server", server.request, intermediate, { names: SERVER_NAMES }),
        "issuer.pem": issuer.pem,
        "ada.pem": (await createAdministrator("ada")).certificatePem,
        "ben.pem": (await createAdministrator("ben")).certificatePem,
    };
}, LIMIT);
beforeEach(() => {
    folder = join(createFolder(), "signed.root");
    mkdirSync(folder);
    writeFiles(folder, files);
});

test(
    "a table and a refusal keep a host name that looks like an argument",
    async () => {
        const stack = await deploy(program());
        const { messages } = await stack.preview(program({ domains: ["apps.example.org", HOST] }));
        expect(messages.join()).toContain(`adds *.${HOST}`);
        await expect(preview(program({ serverName: HOST }))).rejects.toThrow(`Not valid for ${HOST},`);
    },
    LIMIT,
);

test(
    "a table and a lock-out name an argument under its part's key, unless it is at the top",
    async () => {
        const stack = await deploy(program());
        const more = { domains: ["apps.example.org", "b.example.org"], issuer: { allowWildcards: true } };
        const table = (await stack.preview(program(more))).messages.join();
        expect(table).toContain("`issuer.allowWildcards`");
        expect(table).toContain("`domains`");
        await expect(stack.preview(program({ issuer: { role: "other" } }))).rejects.toThrow(
            /`issuer\.role`.*`issuer\.allowLockout:/s,
        );
    },
    LIMIT,
);

test(
    "a resource's check keeps an administrator's name that looks like an argument",
    async () => {
        const stack = await deploy(program());
        const administrators = [{ name: "pgpKeys", certificateFile: "ben.pem" }];
        const { warnings } = await stack.preview(program({ administrators }));
        const printed = warnings.join();
        expect(printed).toContain("`initialization.protect`");
        expect(printed).toContain("pgpKeys");
        expect(printed).not.toContain("shareHolders");
    },
    LIMIT,
);

test(
    "a component that the program adds below it keeps its own terms, whatever its name",
    async () => {
        const own = (allowLockout?: string) => () => {
            const vault = declare();
            const args = { address: "https://vault.example.org:8200", allowLockout };
            vault.whenRunning(
                ({ provider }) => new VaultAccess("own-sign-in", args, { parent: vault, provider }),
            );
        };
        const { warnings } = await (await deploy(own())).preview(own("lockout-0123456789ab"));
        expect(warnings.join()).toContain("`allowLockout` is set");
    },
    LIMIT,
);

test(
    "status names the component's arguments, and no resource stores the naming",
    async () => {
        const state = await exportMockedStack(program());
        expect(state).not.toContain("__naming");
        const now = new Date();
        const { expiries } = assessStack(parseStateDetails(state, "state.json"), { now, until: now });
        expect(expiries.map(({ renewal }) => renewal).join()).toMatch(
            /`issuer\.generation: 2`.*`issuerRequest`.* replace issuer\.pem/,
        );
    },
    LIMIT,
);
