/** Drills of a server whose audit device cannot write from where the drill runs. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { afterEach, describe, it } from "mocha";
import { findFreePorts } from "../../../../tools/services/shared/server";
import { findOpenBao, findVault } from "../../../../tools/services/vault/programs";
import { renderKmsSeal } from "../../../../tools/services/vault/seals";
import { callVaultApi } from "../../../../tools/services/vault/vault-calls";
import { foundOrSkip } from "../../../support/shared/skip";
import { Drills } from "../../../support/vault/snapshot/drills";
import { snapshotGround, type SnapshotGround } from "../../../support/vault/snapshot/snapshot-ground";
import { snapshotProgram } from "../../../support/vault/snapshot/snapshot-program";

/** Each returns a device's options, and a function after which only the server that has it open can write. */
const DEVICES = {
    file(folder: string) {
        mkdirSync(folder);
        const cutOff = () => {
            renameSync(folder, `${folder}-moved`);
            writeFileSync(folder, "");
        };
        return Promise.resolve({ options: { file_path: join(folder, "audit.log") }, cutOff });
    },
    async socket() {
        const server = createServer((socket) => socket.on("error", () => undefined).resume());
        const [port = 0] = await findFreePorts(1);
        await once(server.listen(port, "127.0.0.1"), "listening");
        const address = `127.0.0.1:${port}`;
        return { options: { address }, cutOff: () => void server.close() };
    },
};

describe("a drill and the cluster's audit devices", () => {
    let at: SnapshotGround;
    afterEach(() => (at as SnapshotGround | undefined)?.close());

    function drill(drills: Drills, id = drills.saved.manifest.id) {
        writeFileSync(join(at.directory, "seal.hcl"), renderKmsSeal(at.moto, at.sealKeyArn ?? ""));
        return drills.run({ args: [id] });
    }
    const enable = (path: string, body: object) =>
        callVaultApi(at.bao.url, "PUT", `sys/audit/${path}`, { token: at.rootToken, body });

    for (const [product, find] of Object.entries({ Vault: findVault, OpenBao: findOpenBao }))
        for (const type of ["file", "socket"] as const)
            it(`on ${product} with only a ${type} device, names a remedy that works`, async function () {
                const program = foundOrSkip(this, await find());
                const extraConfig = "unsafe_allow_api_audit_creation = true";
                at = foundOrSkip(this, await snapshotGround({ program, kms: true, extraConfig }));
                const { options, cutOff } = await DEVICES[type](join(at.directory, "audit"));
                await enable(type, { type, options });
                const drills = await Drills.prepare(at, snapshotProgram(at.directory));
                await enable("stdout", { type: "file", options: { file_path: "stdout" } });
                const mended = await drills.save();
                cutOff();
                drills.refused(await drill(drills), /none of its audit devices/);
                const run = await drill(drills, mended.manifest.id);
                assert.equal(run.code, 0, run.err);
            });

    it("passes if OpenBao has the device from its configuration", async function () {
        const { options, cutOff } = await DEVICES.socket();
        const extraConfig = `audit "socket" "siem" { options { address = "${options.address}" } }`;
        at = foundOrSkip(this, await snapshotGround({ kms: true, extraConfig }));
        const drills = await Drills.prepare(at, snapshotProgram(at.directory));
        cutOff();
        const run = await drill(drills);
        assert.equal(run.code, 0, run.err);
    });
});
