/** The command: input past a limit is refused in few words, and large input within it is read. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runPortcullis, type Ended } from "../../../support/shared/portcullis";
import { SAVED_FORMS } from "../../../support/shared/releases/saved-forms";

const FLEET = ["fleet", "manifests", "input"];
const STATE = ["access", "explain", "--state", "input"];
const IDENTITIES = ["access", "explain", "--identities", "input"];
const COMMENT = ["comment", "--stack", "prod"];

const objects = (count: number): string => `[${"{},".repeat(count - 1)}{}]`;

describe("large input", function () {
    this.timeout(120_000);
    let directory: string;
    before(() => {
        directory = mkdtempSync(join(tmpdir(), "portcullis-input-"));
    });
    after(() => {
        rmSync(directory, { recursive: true });
    });

    const run = (args: readonly string[], input: string | Buffer = ""): Promise<Ended> =>
        runPortcullis(args, { directory, input });

    function assertRefused({ code, err }: Ended, message: RegExp): void {
        assert.match(err, message);
        assert.equal(code, 1);
        assert.ok(err.length < 2_000, `The error has ${err.length} characters.`);
    }

    const cases: readonly (readonly [string, readonly string[], () => string, RegExp])[] = [
        [
            "a log as a fleet",
            FLEET,
            () => "10:00 INFO: started\n".repeat(350_000),
            /is larger than 4 MB, the limit for YAML/,
        ],
        [
            "a fleet of empty accounts",
            FLEET,
            () => `source: {}\naccounts: ${objects(59_000)}`,
            /and 58980 more/,
        ],
        ["a very deep state", STATE, () => "[".repeat(6_000_000), /deeper than the limit of 500 levels/],
        ["a very deep fleet", FLEET, () => "- ".repeat(2_000_000), /deeper than the limit of 500 levels/],
        [
            "a state of empty resources",
            STATE,
            () => `{"deployment":{"resources":${objects(140_000)}}}`,
            /not the state/,
        ],
        ["invalid identities", IDENTITIES, () => objects(99_999), /4\.name and 99994 more/],
    ];
    for (const [title, args, content, message] of cases) {
        it(`refuses ${title}`, async () => {
            writeFileSync(join(directory, "input"), content());
            assertRefused(await run(args), message);
        });
    }

    it("refuses a file of 700 MB", async () => {
        writeFileSync(join(directory, "input"), "");
        truncateSync(join(directory, "input"), 700_000_000);
        assertRefused(
            await run(STATE),
            /named by --state, is larger than 500 MB, the limit for a stack's state/,
        );
    });

    it("refuses too much on standard input", async () => {
        assertRefused(await run(COMMENT, Buffer.alloc(530_000_000)), /Standard input is larger than 500 MB/);
    });

    it("refuses to read standard input for two flags", async () => {
        const args = ["access", "explain", "--identities", "-", "--state", "-"];
        assertRefused(await run(args, "[]"), /named by --state, was already read for --identities/);
    });

    it("finds its own resources in a state of 130 MB", async () => {
        const resource = (type: string, outputs: object): string =>
            JSON.stringify({ urn: `urn:pulumi:prod::shop::${type}::é`, custom: true, type, outputs });
        const other = resource("aws:s3/bucket:Bucket", { policy: "x".repeat(13_000) });
        const rule = {
            ruleId: "aar-1",
            description: "office",
            ipRanges: ["192.0.2.0/24"],
            caIds: [],
            cns: [],
        };
        const own = resource("portcullis:outscale:ApiAccessRule", rule);
        writeFileSync(
            join(directory, "input"),
            `{"deployment":{"resources":[${`${other},`.repeat(10_000)}${own}]}}`,
        );
        const { code, out, err } = await run(STATE);
        assert.equal(code, 0, err);
        assert.match(out, /192\.0\.2\.0\/24/);
    });

    it("decodes standard input as PowerShell writes it", async () => {
        const piped = SAVED_FORMS["UTF-16 with a mark and CRLF"](
            '{\n    "changeSummary": { "same": 3 }\n}\n',
        );
        assert.match((await run(COMMENT, piped)).out, /passed\n\nNo resource would change\./);
    });
});
