/** One sign-in for all roles, at each kind of provider; and the commands that list the roles and forget the sign-in. */
import assert from "node:assert/strict";
import { appendFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runProgram } from "../../../tools/pulumi/processes";
import * as openId from "../../../tools/services/aws/openid-provider";
import { awsCliIn } from "../../support/aws/aws-cli";
import { startBrowser } from "../../support/aws/sign-in/browser";
import { addRoles } from "../../support/aws/sign-in/many-roles";
import { CODE, PASSWORD, signInScene, type SignInScene } from "../../support/aws/sign-in/sign-in-scene";
import { ACCOUNT_ID, trusting } from "../../support/aws/sts";
import { MAIN, runPortcullis, type Ended } from "../../support/shared/portcullis";
import { foundOrSkip } from "../../support/shared/skip";
import { onTerminal } from "../../support/shared/terminal";

function assertSucceeded(...ended: readonly Ended[]): void {
    assert.deepEqual([...new Set(ended.map(({ code, err }) => `${code} ${err}`))], ["0 "]);
}

describe("one sign-in for all roles", function () {
    this.timeout(120_000);
    let scene: SignInScene;
    let roles: readonly string[];
    beforeEach(async () => {
        scene = await signInScene({ refuseReplays: true });
        scene.idp.settings.factor = "code";
        roles = addRoles(scene, 8);
    });
    afterEach(() => scene.end());

    const folder = () => join(scene.home, ".aws", "portcullis");
    const run = (args: readonly string[], environment = {}) =>
        runPortcullis(["credentials", ...args], {
            directory: scene.home,
            environment: { ...scene.environment, ...environment },
        });
    const at = (kind: "keycloak" | "adfs" | "okta", user = "ada@example.com") => [
        "--provider",
        kind,
        "--url",
        scene.idp.urls[kind],
        "--user",
        user,
    ];
    const role = (index: number) => ["--role", roles[index] ?? ""];

    for (const kind of ["keycloak", "adfs", "okta"] as const) {
        it(`${kind}: asks once for profiles at once and in turn, and again when the session has ended`, async () => {
            const call = (index: number) => run([...at(kind), ...role(index)]);
            assertSucceeded(...(await Promise.all([0, 1, 2].map(call))), await call(3));
            assert.equal(scene.idp.countPasswordAttempts(), 1);
            scene.idp.expireSessions();
            assertSucceeded(await call(4), await call(5));
            assert.equal(scene.idp.countPasswordAttempts(), 2);
        });
    }

    it("signs in anew if old cookies lead to an error page, or the saved sign-in is damaged", async () => {
        assertSucceeded(await scene.run(...role(0)));
        scene.idp.expireSessions({ status: 400, body: "Cookie not found" });
        assertSucceeded(await scene.run(...role(1)));
        const file = join(folder(), readdirSync(folder()).find((name) => name.endsWith(".sign-in")) ?? "");
        writeFileSync(file, readFileSync(file, "utf8").replace('"state":"{', '"state":"'));
        assertSucceeded(await scene.run(...role(2)));
        assert.equal(scene.idp.countPasswordAttempts(), 3);
    });

    it("shares nothing between users or clients, and forgets only the one that is named", async () => {
        const [ada, grace] = [at("keycloak"), at("keycloak", "grace")];
        for (const who of [ada, grace, at("adfs")]) assertSucceeded(await run([...who, ...role(0)]));
        assert.equal(scene.idp.countPasswordAttempts(), 3);
        assertSucceeded(await run(["forget", ...ada]), await run([...grace, ...role(1)]));
        assert.equal(scene.idp.countPasswordAttempts(), 3);
        assertSucceeded(await run([...ada, ...role(0)]));
        assert.equal(scene.idp.countPasswordAttempts(), 4);
        assertSucceeded(await run(["forget"]));
        assert.deepEqual(
            readdirSync(folder()).filter((name) => !name.endsWith(".lock")),
            [],
        );
    });

    it("asks again for a role that may be another user's, and forgets a user whose name was typed", async () => {
        const anybody = ["--provider", "keycloak", "--url", scene.idp.urls.keycloak];
        const unlisted = ["--role", "arn:aws:iam::123456789012:role/Other"];
        assertSucceeded(await run([...anybody, ...role(0)]), await run([...at("keycloak"), ...role(0)]));
        assert.deepEqual(
            [(await run([...at("keycloak"), ...unlisted])).code, scene.idp.countPasswordAttempts()],
            [6, 2],
        );
        assert.deepEqual(
            [(await run([...anybody, ...unlisted])).code, scene.idp.countPasswordAttempts()],
            [6, 3],
        );

        const forget = ["forget", ...anybody.with(3, `${anybody[3]}/`), "--user", "ada@example.com"];
        assertSucceeded(await run(forget), await run([...anybody, ...role(0)]));
        assert.equal(scene.idp.countPasswordAttempts(), 4);
        assert.match((await run(["forget", ...at("adfs")])).err, /Nothing saved matches/);
    });

    for (const [what, code, exitCode] of [
        ["a wrong code", "000000", 5],
        ["a cancelled question", "", 3],
    ] as const) {
        it(`does not repeat ${what} for the profiles that wait`, async () => {
            const calls = [0, 1, 2].map((index) =>
                run([...at("keycloak"), ...role(index)], { TEST_CODE: code }),
            );
            assert.deepEqual(
                (await Promise.all(calls)).map((ended) => ended.code),
                [exitCode, exitCode, exitCode],
            );
            assert.equal(scene.idp.countPasswordAttempts(), 1);
        });
    }

    it("lets profiles of two providers take turns on one terminal, and shows no password", async () => {
        const commands = [
            [...at("keycloak"), ...role(0)],
            [...at("keycloak"), ...role(1)],
            [...at("adfs", "grace@example.com"), ...role(2)],
        ].map(
            (args) =>
                `'${[process.execPath, MAIN, "credentials", ...args].join("' '")}' | grep -c AccessKeyId &`,
        );
        const signIn = [
            ["Password of ", PASSWORD],
            ["One-time code", CODE],
        ] as const;
        const { stdout } = await onTerminal(["/bin/sh", "-c", `${commands.join(" ")} wait`], {
            cwd: scene.home,
            env: { PATH: process.env.PATH, HOME: scene.home, ...scene.environment, PORTCULLIS_ASKPASS: "" },
            answers: [...signIn, ...signIn],
        });
        assert.deepEqual(
            stdout.match(/Password|One-time/g),
            ["Password", "One-time", "Password", "One-time"],
            stdout,
        );
        assert.doesNotMatch(stdout, /horse|portcullis:/);
        assert.deepEqual([scene.idp.countPasswordAttempts(), scene.sts.count("AssumeRoleWithSAML")], [2, 3]);
    });

    it("lists 200 roles, and prints profiles that the AWS CLI uses without another sign-in", async function () {
        const aws = foundOrSkip(this, await awsCliIn(join(scene.home, "bin")));
        roles = addRoles(scene, 200);
        const { out: list } = await scene.run("roles");
        assert.equal(list, `${roles.join("\n")}\n`);
        const printed = await scene.run("roles", "--profiles", "--region", "eu-west-3");
        assertSucceeded(printed);
        mkdirSync(join(scene.home, ".aws"), { recursive: true });
        writeFileSync(join(scene.home, ".aws", "config"), "[default]\noutput = text");
        appendFileSync(join(scene.home, ".aws", "config"), printed.out);
        const args = [
            "sts",
            "get-caller-identity",
            "--profile",
            "100000000199-Deploy",
            "--endpoint-url",
            scene.sts.endpoint,
        ];
        const environment = { HOME: scene.home, AWS_EC2_METADATA_DISABLED: "true", ...scene.environment };
        const { stdout, stderr } = await runProgram(aws.path, args, { environment, timeoutMs: 60_000 });
        assert.match(stdout, /arn:aws:sts::100000000199:assumed-role\/Deploy\/alice/, stderr);
        assert.equal(scene.idp.countPasswordAttempts(), 1);
    });

    it("writes --idp into the profile of a role that has several SAML providers", async () => {
        const [first = ""] = roles;
        const idps = ["Staff", "Other"].map((name) => first.replace("role/Deploy", `saml-provider/${name}`));
        scene.claims.roles = idps.map((idp) => `${first},${idp}`);
        const { out } = await scene.run("roles", "--profiles", "--idp", idps[1] ?? "");
        assert.deepEqual(out.match(/--idp \S+/g), [`--idp ${idps[1]}`]);
        assert.match((await scene.run("roles", "--idp", "Other")).err, /full ARN/);
    });

    it("refuses an option that would have no effect, before it asks", async () => {
        const { code, err } = await scene.run("--factor", "sms");
        assert.deepEqual([code, scene.idp.countPasswordAttempts()], [2, 0]);
        assert.match(err, /--factor does not apply to --provider keycloak/);
    });

    describe("with OpenID Connect", () => {
        const setUp = async (idTokenSeconds: number) => {
            const provider = await openId.startOpenIdProvider(idTokenSeconds);
            const { issuer: url, keys, caPem } = provider;
            const who = { username: "grace", password: openId.PASSWORD };
            const browser = startBrowser(join(scene.home, "bin"), caPem, who);
            stops.push(provider.end, browser.end);
            const arn = scene.sts.account.putOidcProvider({
                accountId: ACCOUNT_ID,
                url,
                clientIds: [openId.CLIENT_ID],
                keys,
            });
            roles = [0, 1, 2, 3, 4].map((index) => `arn:aws:iam::${ACCOUNT_ID}:role/Reader${index}`);
            const trustPolicy = trusting(arn, "sts:AssumeRoleWithWebIdentity");
            for (const each of roles) scene.sts.account.putRole({ arn: each, trustPolicy });
            const ca = join(scene.home, "openid.pem");
            writeFileSync(ca, caPem);
            const args = ["--provider", "oidc", "--url", url, "--client-id", openId.CLIENT_ID, "--ca", ca];
            return {
                browser,
                who,
                call: (...more: string[]) => run([...args, ...more], browser.environment),
                tokenRequests: () => provider.log.filter((path) => path === "/token").length,
            };
        };
        const stops: (() => void)[] = [];
        afterEach(() => {
            for (const stop of stops.splice(0)) stop();
        });

        it("uses each rotating refresh token once, and opens the browser again when they are revoked", async () => {
            // Such an ID token is too short-lived to be reused.
            const { browser, call, tokenRequests } = await setUp(25);
            assertSucceeded(...(await Promise.all([0, 1, 2].map((index) => call(...role(index))))));
            const file = join(
                folder(),
                readdirSync(folder()).find((name) => name.endsWith(".sign-in")) ?? "",
            );
            const used = readFileSync(file);
            assertSucceeded(await call(...role(3)));
            assert.deepEqual([browser.visits(), tokenRequests()], [1, 4]);
            writeFileSync(file, used);
            assertSucceeded(await call(...role(4)));
            assert.equal(browser.visits(), 2);
        });

        it("signs in the user who is asked for, whoever the browser is signed in as", async () => {
            const { call, who } = await setUp(3_600);
            const findUser = async (...more: string[]) => {
                const { err } = await call("--role", `arn:aws:iam::${ACCOUNT_ID}:role/Other`, ...more);
                return /You are signed in as (\w+)/.exec(err)?.[1] ?? err;
            };
            assert.equal(await findUser(), "grace");
            who.username = "admin";
            assert.equal(await findUser(), "grace");
            assertSucceeded(await run(["forget"]));
            assert.equal(await findUser(), "admin");
            who.username = "ada";
            assert.equal(await findUser("--user", "ada"), "ada");
            assert.match(await findUser("--user", "grace"), /signed in "ada", not "grace"/);
        });

        it("reuses the ID token, gets a new one if STS refuses it, and says why it has no list of roles", async () => {
            const { browser, call, tokenRequests } = await setUp(3_600);
            assertSucceeded(await call(...role(0)), await call(...role(1)));
            assert.equal(tokenRequests(), 1);
            const file = join(
                folder(),
                readdirSync(folder()).find((name) => name.endsWith(".sign-in")) ?? "",
            );
            writeFileSync(
                file,
                readFileSync(file, "utf8").replace(/(eyJ[\w-]+\.[\w-]+\.)[\w-]{8}/, "$1AAAAAAAA"),
            );
            assertSucceeded(await call(...role(2)));
            assert.deepEqual([browser.visits(), tokenRequests()], [1, 2]);
            const { code, err } = await call("roles");
            assert.equal(code, 6);
            assert.match(err, /The ID token lists no AWS roles/);
            const other = await call("--role", `arn:aws:iam::${ACCOUNT_ID}:role/Other`);
            assert.match(other.err, /You are signed in as grace.*`portcullis credentials forget`/);
        });
    });
});
