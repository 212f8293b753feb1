/** A change of root relies on when the real engine deletes a resource: only once everything that took it has moved on. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { after, before, describe, it } from "mocha";
import { assessStack } from "../../../cli/status/assess";
import { parseStateDetails } from "../../../provider/engine/state/exported-state";
import { OfflineAuthority } from "../../../sdk/vault";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../tools/pulumi/engine";
import { makeTiers, SERVER_NAMES, type Tiers } from "../../support/pki/tiers";
import { OPENING, skipWherePlain } from "../../support/shared/deployment";

const PROVIDER = `exports.handler = () => ({
    create: async (outs) => ({ id: "machine", outs }),
    update: async (id, olds, outs) => { if (outs.isDown) throw new Error("unreachable"); return { outs }; },
});`;

class Machine extends pulumi.CustomResource {
    constructor(name: string, inputs: pulumi.Inputs, opts?: pulumi.CustomResourceOptions) {
        super("pulumi-nodejs:dynamic:Resource", name, { ...inputs, __provider: PROVIDER }, opts);
    }
}

describe("trusting a new root on the real engine", function () {
    this.timeout(240_000);
    let directory = "";
    let stack: EngineStack;
    let tiers: Tiers;
    let nextRoot: string;

    const createProgram = (trustedRoots: string[], down?: string) => () => {
        const { roots } = new OfflineAuthority("pki", {
            intermediate: { request: tiers.intermediate.request },
            server: SERVER_NAMES,
            signed: { root: tiers.root.pem },
            trustedRoots,
        });
        const network = new Machine("network", { isDown: down === "network" });
        new Machine("client", { roots, isDown: down === "client" }, { dependsOn: network });
        return Promise.resolve({});
    };

    async function readFindings(): Promise<string> {
        const details = parseStateDetails(JSON.stringify(await stack.exportState()), "state");
        const { findings } = assessStack(details, { now: new Date(), until: new Date() });
        return findings.map(({ text }) => text).join();
    }

    const continueWithout = (down: string) =>
        assert.rejects(
            stack.up({ program: createProgram([nextRoot], down), continueOnError: true }),
            /unreachable/,
        );

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        [tiers, nextRoot] = [await makeTiers(), (await makeTiers()).root.pem];
        directory = mkdtempSync(join(tmpdir(), "portcullis-root-"));
        const workDir = resolve(__dirname, "..", "..", "..");
        stack = await openStack({
            project: "roots",
            stack: "test",
            program: createProgram([]),
            directory,
            workDir,
            cli: await findPulumi(),
        });
        await stack.up({ outputs: false });
    });

    after(() => {
        rmSync(directory, { recursive: true, force: true });
    });

    it("has not finished after `--target`", async () => {
        await stack.up({ program: createProgram([nextRoot]), target: ["**::pki**"], outputs: false });
        assert.match(await readFindings(), /has not finished/);
    });

    it("has not finished after `--exclude`", async () => {
        await stack.up({ program: createProgram([nextRoot]), exclude: ["**::client"], outputs: false });
        assert.match(await readFindings(), /has not finished/);
    });

    it("has not finished after `--continue-on-error`, if a client failed", async () => {
        await continueWithout("client");
        assert.match(await readFindings(), /has not finished/);
    });

    // Pulumi deletes what a skipped resource still depends on, and then refuses its own state.
    it("finishes after a client was skipped, with a repair of the state and a whole deployment", async () => {
        await continueWithout("network");
        await stack.command(["state", "repair", "--yes"]);
        await stack.up({ program: createProgram([nextRoot]), outputs: false });
        assert.equal(await readFindings(), "");
        await stack.preview({ program: createProgram([nextRoot]), expectNoChanges: true });
    });
});
