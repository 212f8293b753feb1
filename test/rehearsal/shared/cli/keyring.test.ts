/** Sessions and passwords in a real Secret Service, and what happens if it is locked or missing. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { getKeyringTimeoutMs } from "../../../../cli/shared/keyring";
import { startSecretService, type SecretService } from "../../../../tools/services/shared/secret-service";
import { addRoles } from "../../../support/aws/sign-in/many-roles";
import { PASSWORD, signInScene, type SignInScene } from "../../../support/aws/sign-in/sign-in-scene";
import { runPortcullis } from "../../../support/shared/portcullis";
import { foundOrSkip } from "../../../support/shared/skip";

/** The most that an entry of Windows' Credential Manager holds. */
const WINDOWS_CHARACTERS = 1_280;

describe("portcullis credentials with a keyring", function () {
    this.timeout(120_000);
    let scene: SignInScene;
    let service: SecretService | undefined;
    beforeEach(async () => {
        scene = await signInScene();
        service = undefined;
    });
    afterEach(async () => {
        await service?.end();
        await scene.end();
    });

    const start = async (hook: Mocha.Context, unlocked = true) => {
        service = foundOrSkip(hook, await startSecretService(join(scene.home, "keyring"), { unlocked }));
    };
    const run = (args: readonly string[], more = {}) =>
        runPortcullis(args, {
            directory: scene.home,
            environment: { ...scene.environment, ...service?.environment, ...more },
            detached: true,
        });
    const succeed = async (args: readonly string[], more = {}) => {
        const { code, out, err } = await run(args, more);
        assert.deepEqual([code, err], [0, ""]);
        return out;
    };
    const folder = () => join(scene.home, ".aws", "portcullis");
    const storedText = () =>
        readdirSync(folder())
            .map((name) => readFileSync(join(folder(), name), "utf8"))
            .join("\n");
    const assertNoPlainSecret = () => {
        assert.doesNotMatch(storedText(), /secretAccessKey|sessionToken/);
        for (const secret of [...scene.idp.issuedSecrets, PASSWORD])
            assert.ok(!storedText().includes(secret));
    };
    /** Runs an expression with the keyring's library as `keyring`. */
    const inKeyring = (expression: string): unknown => {
        const program = `const keyring = require("@napi-rs/keyring"); console.log(JSON.stringify((${expression}) ?? null))`;
        const env = { ...service?.environment };
        return JSON.parse(execFileSync(process.execPath, ["-e", program], { env, encoding: "utf8" }));
    };
    const entryLengths = () =>
        inKeyring('keyring.findCredentials("pulumi-portcullis").map((each) => each.password.length)');
    const putEntry = (account: string, secret: string) =>
        inKeyring(
            `new keyring.Entry("pulumi-portcullis", "${account}").setPassword(${JSON.stringify(secret)})`,
        );

    it("encrypts sessions and the sign-in with one key that fits Windows' limit, and `--cache file` exposes neither", async function () {
        await start(this);
        const [first = "", second = "", third = ""] = addRoles(scene, 3);
        const [out] = await Promise.all(
            [first, second].map((role) => succeed([...scene.args, "--role", role, "--cache", "keyring"])),
        );
        assert.equal(await succeed([...scene.args, "--role", first]), out);
        assertNoPlainSecret();
        assert.ok(storedText().length > WINDOWS_CHARACTERS);
        assert.deepEqual(entryLengths(), [44]);
        await succeed([...scene.args, "--role", third, "--cache", "file"]);
        for (const secret of scene.idp.issuedSecrets) assert.ok(!storedText().includes(secret));
        assert.deepEqual([scene.idp.countPasswordAttempts(), scene.sts.count("AssumeRoleWithSAML")], [1, 3]);
    });

    it("uses a plain file if the keyring cannot store, unless an option asks for the keyring", async function () {
        await start(this, false);
        for (const option of [["--cache", "keyring"], ["--store-password"]]) {
            for (const environment of [{}, { DBUS_SESSION_BUS_ADDRESS: "" }]) {
                const { code, out, err } = await run([...scene.args, ...option], environment);
                assert.deepEqual([code, out, scene.idp.countPasswordAttempts()], [2, "", 0]);
                assert.ok(
                    err.startsWith(`portcullis: ${option.join(" ")} needs an unlocked keyring, but `),
                    err,
                );
            }
        }
        assert.equal(await succeed(scene.args), await succeed(scene.args));
        assert.match(storedText(), /secretAccessKey/);
        await succeed(["credentials", "forget"]);
    });

    it("waits for a keyring that shows a dialog first, and asks it for the key only once", async function () {
        await start(this);
        // Holds up the process that calls the keyring, after it has reported its start.
        const dialog = join(scene.home, "dialog.cjs");
        writeFileSync(
            dialog,
            `const fs = require("node:fs");
            const { writeSync } = fs;
            if (process.execArgv[0] === "-e") fs.writeSync = (...args) => {
                writeSync(...args);
                fs.appendFileSync(__filename + ".log", "shown ");
                Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5500);
            };`,
        );
        await succeed([...scene.args.slice(0, -2), "--cache", "keyring"], {
            DISPLAY: ":99",
            NODE_OPTIONS: `--require ${dialog}`,
        });
        assert.equal(readFileSync(`${dialog}.log`, "utf8"), "shown ");
        assert.equal(getKeyringTimeoutMs("darwin", {}), getKeyringTimeoutMs("linux", { DISPLAY: ":99" }));
    });

    it("encrypts the plain files of an earlier call for `--cache keyring`", async function () {
        await start(this);
        const out = await succeed([...scene.args, "--cache", "file"]);
        assert.equal(await succeed([...scene.args, "--cache", "keyring"]), out);
        assertNoPlainSecret();
    });

    it("stores a password without `--user`, and `forget` removes it", async function () {
        await start(this);
        const args = [...scene.args.slice(0, -2), "--store-password"];
        await succeed(args);
        assertNoPlainSecret();
        scene.idp.expireSessions();
        const nobody = { PORTCULLIS_ASKPASS: "" };
        await succeed([...args, "--duration", "2h"], nobody);
        assert.equal(scene.idp.countPasswordAttempts(), 2);
        await succeed(["credentials", "forget"]);
        assert.deepEqual(entryLengths(), []);
        assert.equal((await run(args, nobody)).code, 3);
    });

    it("says what `forget` could not remove, also the second time", async function () {
        await start(this);
        await succeed([...scene.args, "--store-password"]);
        const elsewhere = await run(["credentials", "forget"], { DBUS_SESSION_BUS_ADDRESS: "" });
        service?.lock();
        for (const { code, err } of [elsewhere, await run(["credentials", "forget"])]) {
            assert.equal(code, 2);
            assert.match(
                err,
                /^portcullis: Could not remove "password of ada at [^"]+", "session key \w+" from the keyring: /,
            );
        }
        assert.doesNotMatch(storedText(), /"data"/);
    });

    it("opens and forgets what released versions put into the keyring", async function () {
        await start(this);
        const out = await succeed([...scene.args, "--cache", "file"]);
        const name = readdirSync(folder()).find((file) => file.endsWith(".json")) ?? "";
        const whole = readFileSync(join(folder(), name), "utf8");
        // The command's own file.
        const { for: key, expiration } = JSON.parse(whole) as Record<string, string>;
        putEntry(`aws session ${name.replace(".json", "")}`, whole);
        putEntry("password of ada at sso.example.com", PASSWORD);
        writeFileSync(join(folder(), name), JSON.stringify({ for: key, expiration, place: "keyring" }));
        assert.equal(await succeed(scene.args), out);
        await succeed(["credentials", "forget"]);
        assert.deepEqual(entryLengths(), []);
    });
});
