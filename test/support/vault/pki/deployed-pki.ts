/** One signed VaultPki on the real engine, Vault provider and OpenBao, which a suite's cases change in turn. */
import assert from "node:assert/strict";
import { after, before } from "mocha";
import type { VaultPkiArgs } from "../../../../sdk/vault";
import type { EngineStack, UpResult } from "../../../../tools/pulumi/engine";
import { findOpenBao } from "../../../../tools/services/vault/programs";
import { certified, makeTiers, type Tiers } from "../../pki/tiers";
import { changesOf, OPENING } from "../../shared/deployment";
import { requireProviders } from "../../shared/providers";
import { foundOrSkip } from "../../shared/skip";
import { InterceptingProxy } from "../proxy";
import { VaultApi } from "../vault-api";
import { outputOf, vaultPkiProgram, type ProgramOptions } from "../vault-pki-program";
import { openVault, openVaultStack, type RunningSingle } from "../vault-stack";

export const MOUNT = "pki_private_issuer";
export const BOUND_CIDRS = ["127.0.0.0/24"];

type Changes = Partial<VaultPkiArgs>;
export type DeployedPki = ReturnType<typeof deployPki>;

/** Call it in a suite, whose hooks then deploy and close everything. */
export function deployPki() {
    let vault: RunningSingle;
    let proxy: InterceptingProxy;
    let stack: EngineStack;
    let tiers: Tiers;
    let last: UpResult;
    let args: Changes = { snapshot: undefined, drill: undefined };

    /** Changes the program for all later runs. */
    const edit = (changes: Changes): void => void (args = { ...args, ...changes });
    /** Changes the program for one run. Arguments with outputs must be made while it runs, by a function. */
    const withArgs = (changes: Changes | (() => Changes) = {}, options?: ProgramOptions) => ({
        program: () => {
            const target = { server: { ...vault.server, url: proxy.url }, token: vault.token };
            const given = typeof changes === "function" ? changes() : changes;
            return vaultPkiProgram(target, { ...args, ...given }, options)();
        },
    });
    const deploy = async (changes?: Changes, refresh = false) =>
        (last = await stack.up({ ...withArgs(changes), refresh }));
    /** Returns an output of the last `deploy`. */
    const readOutput = (name: string) => outputOf(last.outputs, name);
    const signRequest = async (by = tiers.intermediate) => ({
        issuer: await certified("issuer", readOutput("request"), by),
        intermediate: by.pem,
        root: tiers.root.pem,
    });

    before(async function () {
        this.timeout(OPENING);
        await requireProviders(this, "vault");
        vault = await openVault(foundOrSkip(this, await findOpenBao()));
        proxy = await new InterceptingProxy(vault.server.url).open();
        tiers = await makeTiers();
        stack = await openVaultStack(withArgs().program, vault);
        await deploy();
        edit({ signed: await signRequest() });
        await deploy();
    });
    after(async () => {
        await (proxy as InterceptingProxy | undefined)?.close();
        await (vault as RunningSingle | undefined)?.close();
    });

    return {
        get api() {
            return new VaultApi(vault.server.url, vault.token);
        },
        get token() {
            return vault.token;
        },
        get proxy() {
            return proxy;
        },
        get stack() {
            return stack;
        },
        get tiers() {
            return tiers;
        },
        get signed() {
            return args.signed ?? assert.fail("The issuer is not signed.");
        },
        edit,
        withArgs,
        deploy,
        readOutput,
        signRequest,
        /** Deploys without reading the outputs, which would start the CLI again. */
        update: (changes?: Changes, options?: ProgramOptions) =>
            stack.up({ ...withArgs(changes, options), outputs: false }),
        assertClean: async (changes?: Changes): Promise<void> => {
            const preview = await stack.preview({ ...withArgs(changes), refresh: true, diff: true });
            assert.deepEqual(changesOf(preview), {}, preview.stdout);
        },
    };
}
