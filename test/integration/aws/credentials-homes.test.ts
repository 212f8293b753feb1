/** Homes and machines as people have them: sessions find a place there, and standard output has the JSON alone. */
import assert from "node:assert/strict";
import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { signInScene, type SignInScene } from "../../support/aws/sign-in/sign-in-scene";
import { runPortcullis } from "../../support/shared/portcullis";

/** A drive of Windows under WSL: whatever mode is asked for, everything below `.aws` is open to all. */
const WINDOWS_DRIVE = `
const fs = require("node:fs");
const { lstatSync, fstatSync, openSync } = fs;
const open = new Set();
const opened = (stats) => (stats && (stats.mode |= 0o777), stats);
const isThere = (path) => String(path).includes("/.aws");
fs.openSync = (path, ...rest) => {
    const file = openSync(path, ...rest);
    open[isThere(path) ? "add" : "delete"](file);
    return file;
};
fs.lstatSync = (path, ...rest) => (isThere(path) ? opened(lstatSync(path, ...rest)) : lstatSync(path, ...rest));
fs.fstatSync = (file, ...rest) => (open.has(file) ? opened(fstatSync(file, ...rest)) : fstatSync(file, ...rest));
`;

/** A library that says something when it is loaded, as what an antivirus or a tracer puts in front of Node. */
const TALKATIVE = `
const { Module } = require("node:module");
const load = Module._load;
Module._load = function (name, ...rest) {
    const found = load.call(this, name, ...rest);
    if (/https$/.test(name)) { console.log("a library says hello"); process.stdout.write("and more\\\\n"); }
    return found;
};
`;

/** Windows while another process reads the file: two renames of three fail. */
const WINDOWS_SHARING = `
const fs = require("node:fs");
const { renameSync } = fs;
let calls = 0;
fs.renameSync = (...paths) => {
    if (++calls % 3 !== 0) throw Object.assign(new Error("in use"), { code: "EPERM" });
    renameSync(...paths);
};
`;

describe("portcullis credentials on machines as they are", function () {
    let scene: SignInScene;
    beforeEach(async () => {
        scene = await signInScene();
    });
    afterEach(() => scene.end());

    const run = (preload: string, environment: Readonly<Record<string, string>> = {}) => {
        const file = join(scene.home, "preload.cjs");
        writeFileSync(file, preload);
        return runPortcullis([...scene.args, "--cache", "file"], {
            directory: scene.home,
            preload: file,
            environment: { ...scene.environment, ...environment },
        });
    };

    it("keeps sessions elsewhere where ~/.aws is on a drive without permissions", async () => {
        const first = await run(WINDOWS_DRIVE);
        assert.equal(first.code, 0, first.err);
        assert.equal((await run(WINDOWS_DRIVE)).out, first.out);
        assert.equal(scene.idp.countSignIns(), 1);
        const kept = readdirSync(join(scene.home, ".local", "state", "portcullis"));
        assert.ok(kept.some((name) => name.endsWith(".json")));
        assert.ok(
            !readdirSync(join(scene.home, ".aws", "portcullis")).some((name) => name.endsWith(".json")),
        );
    });

    it("saves them although Windows refuses at first to replace a file", async () => {
        const { code, err } = await run(WINDOWS_SHARING);
        assert.deepEqual([code, err], [0, ""]);
    });

    it("keeps them where it is told to", async () => {
        const place = join(scene.home, "sessions");
        assert.equal((await run("", { PORTCULLIS_SESSIONS: place })).code, 0);
        assert.ok(existsSync(place));
        assert.ok(!existsSync(join(scene.home, ".aws")));
    });

    it("says in one line that a home can hold none", async () => {
        const { code, out, err } = await run("", { HOME: "/proc/nowhere" });
        assert.deepEqual([code, out], [2, ""]);
        assert.match(
            err,
            /^portcullis: \/proc\/nowhere\/\.aws\/portcullis, .* cannot be created .* PORTCULLIS_SESSIONS [^\n]*\n$/,
        );
    });

    it("prints the JSON alone, whatever a library prints", async () => {
        const { code, out, err } = await run(TALKATIVE);
        assert.equal(code, 0, err);
        assert.equal((JSON.parse(out) as { readonly Version: number }).Version, 1);
        assert.match(err, /a library says hello/);
    });
});
