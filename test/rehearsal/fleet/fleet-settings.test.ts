/** Where a fleet's settings and encryption key come from, and its policy packs, with the command on the real engine. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join, resolve } from "node:path";
import { json } from "node:stream/consumers";
import { after, afterEach, before, describe, it } from "mocha";
import { z } from "zod";
import type { FleetDescription } from "../../../sdk/fleet/schema";
import { findPulumi } from "../../../tools/pulumi/cli";
import { runProgram } from "../../../tools/pulumi/processes";
import { openFleet, type FleetPlace } from "../../support/fleet/fleet";
import { OPENING, skipWherePlain } from "../../support/shared/deployment";
import { shellBlocks } from "../../support/shared/pages";
import { runPortcullis } from "../../support/shared/portcullis";
import { ensureLanguageHost } from "../../support/shared/sdk/language-host";
import { assertHidden, filesBelow } from "../../support/shared/secrets";

const PROGRAM = `
const pulumi = require("@pulumi/pulumi");
const { outscale } = require("pulumi-portcullis");
const range = new pulumi.Config().get("range");
if (range) {
    const office = new outscale.ApiAccessRule("office", { ipRanges: ["192.0.2.10/32"] });
    new outscale.ApiAccessRule("world", { ipRanges: [range] }, { dependsOn: office });
}
exports.config = pulumi.secret(pulumi.runtime.allConfig());
`;
const PACK = resolve(__dirname, "..", "..", "..", "examples", "policy-pack");
const KEY_SERVICE = "hashivault://fleet";
const SECRET = 'a "secret"\nof two lines\n';

/** Answers like Vault's transit engine, without encrypting. */
const transit = createServer((request, response) => {
    void json(request).then((body) => {
        const { plaintext, ciphertext } = z.record(z.string(), z.string()).parse(body);
        response.end(JSON.stringify({ data: { ciphertext: plaintext, plaintext: ciphertext } }));
    });
});

describe("a fleet's settings", function () {
    this.timeout(120_000);

    let place: FleetPlace;
    let environment: Record<string, string>;

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        place = await openFleet(["open"]);
        ensureLanguageHost(place.directory, await findPulumi());
        await once(transit.listen(0, "127.0.0.1"), "listening");
        const url = `http://127.0.0.1:${z.object({ port: z.number() }).parse(transit.address()).port}`;
        const TMPDIR = join(place.directory, "tmp");
        mkdirSync(TMPDIR);
        environment = {
            ...place.environment,
            ...place.variables,
            TMPDIR,
            SECRET,
            VAULT_SERVER_URL: url,
            VAULT_SERVER_TOKEN: "none",
        };
        writeFileSync(join(place.workDir, "index.js"), PROGRAM);
        writeFileSync(join(place.workDir, "package.json"), "{}");
    });

    afterEach(() => {
        for (const name of listStackFiles()) rmSync(join(place.workDir, name));
    });

    after(async () => {
        transit.close();
        await place.close();
    });

    const listStackFiles = () => readdirSync(place.workDir).filter((name) => /^Pulumi\..+\./.test(name));
    const shell = async (script: string) =>
        (await runProgram("sh", ["-ec", script], { cwd: place.workDir, environment, timeoutMs: 60_000 }))
            .stdout;
    const readConfig = async (stack: string): Promise<unknown> =>
        JSON.parse(await shell(`pulumi stack output config --show-secrets --json --stack ${stack}`));
    const readProvider = async (stack: string) =>
        z
            .object({ deployment: z.object({ secrets_providers: z.looseObject({ type: z.string() }) }) })
            .parse(JSON.parse(await shell(`pulumi stack export --stack ${stack}`))).deployment
            .secrets_providers;

    async function run(args: string[], fleet: Omit<FleetDescription, "source">, code = 0): Promise<string> {
        const file = place.write({ source: { workDir: "." }, ...fleet });
        const result = await runPortcullis(["fleet", ...args, file], {
            directory: place.directory,
            environment,
        });
        assert.equal(result.code, code, result.out + result.err);
        assert.doesNotMatch(readdirSync(join(place.directory, "tmp")).join(), /portcullis-config/);
        return result.out;
    }

    it("deploys today's settings alone, with one key, and plain pulumi gets them as the manual says", async () => {
        await run(["preview"], { accounts: [{ name: "shop", config: { previewed: "a" } }] });
        await run(["up"], { accounts: [{ name: "shop", config: { deleted: "a" } }] });
        const provider = await readProvider("shop");
        const list = [{ "a.b": { environment: "SECRET" }, id: "123", port: 1, on: false }, "${account}", []];
        const config = { text: "007", list, key: { environment: "SECRET" } };
        assert.doesNotMatch(await run(["up"], { accounts: [{ name: "shop", config }] }), /warning/);
        assert.deepEqual(await readConfig("shop"), {
            "fleet:text": "007",
            "fleet:key": SECRET,
            "fleet:list": JSON.stringify([{ "a.b": SECRET, id: "123", on: false, port: 1 }, "shop", []]),
        });
        const [block = ""] = shellBlocks("docs/operate/stacks.md", "Run pulumi on one account of a fleet");
        await shell(block.replace("pulumi preview", "pulumi preview --expect-no-changes"));
        const deployed = await readConfig("shop");
        await shell(block.replace("pulumi preview", "pulumi up --yes"));
        assert.deepEqual(await readConfig("shop"), deployed);
        assert.deepEqual(await readProvider("shop"), provider);
        assert.deepEqual(listStackFiles(), []);
        assertHidden(["of two lines"], new Map(filesBelow(place.directory)));
    });

    it("reads a stack's own file that has another key, names its settings, and leaves it as it is", async () => {
        await shell(
            `pulumi stack init own; pulumi config set-all --path --secret mine=hunter2 --secret 'db.users[0].key=hunter3' --plaintext db.port=1 --plaintext team.old=a --secret lost=a; pulumi stack rm --yes --preserve-config own`,
        );
        const file = join(place.workDir, "Pulumi.own.yaml");
        const text = readFileSync(file, "utf8");
        const fleet = {
            secretsProvider: KEY_SERVICE,
            accounts: [{ name: "own", config: { team: { new: "b" }, "fleet:lost": "b" } }],
        };
        const out = await run(["up"], fleet);
        assert.match(
            out,
            /not from the fleet file: fleet:db\.port, fleet:db\.users\[\]\.key, fleet:mine\.\s/,
        );
        assert.doesNotMatch(out, /hunter|is encrypted with/);
        assert.equal(readFileSync(file, "utf8"), text);
        assert.deepEqual(await readConfig("own"), {
            "fleet:db": '{"port":1,"users":[{"key":"hunter3"}]}',
            "fleet:mine": "hunter2",
            "fleet:team": '{"new":"b"}',
            "fleet:lost": "b",
        });
        const provider = await readProvider("own");
        assert.equal(provider.type, "cloud");
        rmSync(file);
        for (const verb of [["up"], ["refresh"], ["destroy", "--yes"]])
            await run(verb, { accounts: fleet.accounts });
        assert.deepEqual([await readProvider("own"), listStackFiles()], [provider, []]);
    });

    it("warns about a state with another secrets provider, until it is changed as the manual says", async () => {
        // The first test has deployed "shop" with a passphrase.
        const fleet = { secretsProvider: KEY_SERVICE, accounts: [{ name: "shop" }] };
        assert.match(
            await run(["up"], fleet),
            /warning: .* provider "passphrase", not "hashivault:\/\/fleet"/,
        );
        await shell(shellBlocks("docs/reference/commands/fleet.md", "Secrets provider").join("\n"));
        assert.doesNotMatch(await run(["up"], fleet), /warning/);
        assert.equal((await readProvider("shop")).type, "cloud");
    });

    it("names a violated policy, and changes nothing if it is mandatory", async () => {
        const fleet = { accounts: [place.account("open", { range: "0.0.0.0/0" })] };
        const account = place.emulators.get("open")?.account;
        assert.ok(account);
        const rules = account.rules().length;
        const refused = await run(["up", "--policy-pack", PACK], fleet, 1);
        assert.match(
            refused,
            /^open: failed: The mandatory policy no-world-open-rule \(account-access\) is violated by world: /m,
        );
        assert.equal(account.rules().length, rules);
        writeFileSync(join(place.directory, "pack.json"), '{ "all": "advisory" }');
        const warned = await run(["up", "--policy-pack", PACK, "--policy-pack-config", "pack.json"], fleet);
        assert.equal(warned.match(/warning: The advisory policy no-world-open-rule /g)?.length, 1, warned);
        assert.equal(account.rules().length, rules + 2);
    });
});
