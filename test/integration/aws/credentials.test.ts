/** `portcullis credentials` as tools run it: many processes at once, killed at any step, with nobody at a terminal. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { existsSync, readdirSync, readFileSync, symlinkSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pollUntil } from "../../../tools/services/shared/poll";
import { assertOneSession } from "../../support/aws/sign-in/one-session";
import { PASSWORD, signInScene, type SignInScene } from "../../support/aws/sign-in/sign-in-scene";
import { MAIN, runPortcullis, type Ended } from "../../support/shared/portcullis";
import { onTerminal } from "../../support/shared/terminal";

describe("portcullis credentials", () => {
    let scene: SignInScene;
    beforeEach(async () => {
        scene = await signInScene();
    });
    afterEach(async () => {
        await scene.end();
    });

    const folder = () => join(scene.home, ".aws", "portcullis");
    const sessionFile = () => {
        const name = readdirSync(folder()).find((file) => file.endsWith(".json"));
        return join(folder(), name ?? "none");
    };
    const together = (count: number) => Promise.all(Array.from({ length: count }, () => scene.run()));

    it("tries a wrong password once for all who wait", async () => {
        scene.idp.settings.password = "another";
        const ended = await together(12);
        assert.deepEqual([...new Set(ended.map(({ code, out }) => `${code} ${out}`))], ["4 "]);
        for (const { err } of ended) assert.match(err, /^portcullis: [^\n]+\n$/);
        assert.equal(scene.idp.countPasswordAttempts(), 1);
        assert.ok(ended.every(({ err }) => !err.includes(PASSWORD)));
    });

    it("tries one once for all roles and durations, each of which is a session of its own", async () => {
        const durations = ["20m", "25m", "30m", "35m", "40m", "45m"];
        const all = () => Promise.all(durations.map((duration) => scene.run("--duration", duration)));
        scene.idp.settings.password = "another";
        assert.deepEqual([...new Set((await all()).map(({ code, out }) => `${code} ${out}`))], ["4 "]);
        assert.equal(scene.idp.countPasswordAttempts(), 1);
        scene.idp.settings.password = PASSWORD;
        assert.deepEqual([...new Set((await all()).map(({ code, err }) => `${code} ${err}`))], ["0 "]);
        assert.equal(scene.sts.count("AssumeRoleWithSAML"), durations.length);
    });

    it("stops asking a program whose passwords are refused before that locks the account", async () => {
        scene.idp.settings.password = "another";
        const ended: Ended[] = [];
        for (let call = 0; call < 5; call += 1) ended.push(await scene.run());
        assert.deepEqual(
            ended.map(({ code }) => code),
            [4, 4, 4, 4, 4],
        );
        assert.equal(scene.idp.countPasswordAttempts(), 3);
        const [, file = ""] = /delete (\S+\.refused)\.\n$/.exec(ended[4]?.err ?? "") ?? [];
        rmSync(file);
        scene.idp.settings.password = PASSWORD;
        assertOneSession([await scene.run()]);
    });

    /** Signs in, lets the session end in 14 minutes, and returns its key. */
    async function startLastQuarter(): Promise<string> {
        assertOneSession([await scene.run()]);
        const session = JSON.parse(readFileSync(sessionFile(), "utf8")) as { accessKeyId: string };
        writeFileSync(
            sessionFile(),
            JSON.stringify({ ...session, expiration: new Date(Date.now() + 14 * 60_000) }),
        );
        return session.accessKeyId;
    }

    it("renews a session early with the saved sign-in", async () => {
        const oldKey = await startLastQuarter();
        const renewed = await scene.run();
        assertOneSession([renewed, await scene.run()]);
        assert.deepEqual([renewed.out.includes(oldKey), scene.idp.countPasswordAttempts()], [false, 1]);
    });

    for (const [what, cause] of [
        [
            "has ended the sign-in",
            () => {
                scene.idp.expireSessions();
            },
        ],
        ["is too slow", () => (scene.idp.settings.latencyMs = 15_000)],
    ] as const) {
        it(`hands out the old session, and does not try again at once, if the provider ${what}`, async () => {
            const oldKey = await startLastQuarter();
            cause();
            const first = await scene.run();
            const requests = scene.idp.log.length;
            assertOneSession([first, await scene.run()]);
            assert.ok(first.out.includes(oldKey));
            assert.deepEqual([scene.idp.log.length, scene.idp.countPasswordAttempts()], [requests, 1]);
        });
    }

    const steps: readonly (readonly [string, (scene: SignInScene) => number])[] = [
        ["its password arrives", ({ idp }) => idp.countPasswordAttempts()],
        ["the assertion leaves", ({ idp }) => idp.countSignIns()],
        ["STS gives the session", ({ sts }) => sts.count("AssumeRoleWithSAML")],
    ];
    for (const [what, seen] of steps) {
        it(`lets the others finish where whoever signs in is killed as ${what}`, async () => {
            scene.idp.settings.latencyMs = 150;
            const holder = spawn(process.execPath, [MAIN, ...scene.args], {
                env: { PATH: process.env.PATH, HOME: scene.home, ...scene.environment },
                stdio: "ignore",
            });
            const gone = new Promise((resolve) => holder.once("close", resolve));
            await pollUntil("it has begun", 20_000, () => readdirSync(folder()).length > 0);
            const others = together(4);
            await pollUntil(what, 30_000, () => seen(scene) > 0, 1);
            holder.kill("SIGKILL");
            await gone;
            assertOneSession(await others);
            assert.ok(scene.idp.countPasswordAttempts() <= 2);
        });
    }

    it("shows no credentials on a terminal, which keeps what it has shown", async () => {
        const env = { PATH: process.env.PATH, HOME: scene.home, ...scene.environment };
        const command = [process.execPath, MAIN, ...scene.args];
        const { status, stdout } = await onTerminal(command, { cwd: scene.home, env, answers: [] });
        assert.equal(status, 0, stdout);
        assert.match(
            // On a busy machine it also tells for how long it waits, and takes that back.
            stdout.replace(/^.*\u001b\[2K/, ""),
            /^Signed in until [^{}]+\. Credentials are not printed [^{}]+$/,
        );
        assertOneSession([await scene.run()]);
        assert.equal(scene.idp.countSignIns(), 1);
    });

    it("tells a terminal what it waits for", async () => {
        scene.idp.settings.latencyMs = 1_500;
        const first = scene.run();
        await pollUntil(
            "it has begun",
            20_000,
            () => existsSync(folder()) && readdirSync(folder()).length > 0,
        );
        const env = { PATH: process.env.PATH, HOME: scene.home, ...scene.environment };
        const command = [process.execPath, MAIN, ...scene.args];
        const { stdout } = await onTerminal(command, { cwd: scene.home, env, answers: [] });
        assert.match(
            stdout,
            /^portcullis: Another process is signing in\. Waiting for it\.\s+Signed in until /,
        );
        assertOneSession([await first]);
    });

    it("heals a damaged file, and refuses a link in its place", async () => {
        assertOneSession([await scene.run()]);
        writeFileSync(sessionFile(), '{"for":');
        assertOneSession([await scene.run()]);
        assert.equal(scene.idp.countSignIns(), 2);
        const file = sessionFile();
        rmSync(file);
        symlinkSync("/etc/hostname", file);
        const { code, out, err } = await scene.run();
        assert.deepEqual([code, out], [2, ""]);
        assert.match(err, /is a link/);
        assert.equal((await scene.run("forget")).code, 0);
        assertOneSession([await scene.run()]);
    });

    it("fails at once where there is neither a session nor anybody to ask", async () => {
        const environment = { ...scene.environment, PORTCULLIS_ASKPASS: "" };
        const options = { directory: scene.home, environment, detached: true };
        const { code, out, err } = await runPortcullis(scene.args, options);
        assert.deepEqual([code, out], [3, ""]);
        assert.match(err, /^portcullis: Cannot ask for the password[^\n]+\n$/);
    });
});
