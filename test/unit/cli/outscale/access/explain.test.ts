/** `portcullis access explain` prints no report from input that would make it wrong, and fails its check if asked. */
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import { runExplain, type ExplainFlags } from "../../../../../cli/outscale/access/explain";
import { home, put } from "../../../provider/engine/own-home";
import { useEmulator } from "../../../provider/outscale/own-emulator";

const { getEmulator, setVariable } = useEmulator();
const type = "portcullis:outscale:ApiAccessRule";
const urn = `urn:pulumi:stack::project::${type}::office`;
const outputs = {
    ruleId: "aar-1",
    caIds: [],
    cns: [],
    ipRanges: ["192.0.2.1"],
    description: "",
    protect: [],
};
const rule = { urn, type, custom: true, id: "aar-1", outputs: { ...outputs, accountId: "123456789012" } };
const OTHER_ACCOUNT = "belongs to the OUTSCALE account 123456789012, but the credentials";

function writeJson(value: object): string {
    put("input.json", JSON.stringify(value));
    return join(home, "input.json");
}
const writeState = (resource: object = rule) =>
    writeJson({ version: 3, deployment: { resources: [resource] } });

async function explain(flags: ExplainFlags) {
    const { endpoint, caFile, region, accessKey, secretKey } = getEmulator();
    setVariable("OSC_ACCESS_KEY", accessKey);
    setVariable("OSC_SECRET_KEY", secretKey);
    const spies = [process.stdout, process.stderr].map((stream) =>
        jest.spyOn(stream, "write").mockReturnValue(true),
    );
    const error = await runExplain({ endpoint, caFile, region, ...flags }).catch(String);
    const [out, err] = spies.map(({ mock }) => mock.calls.map(([text]) => String(text)).join(""));
    return { error, out, err };
}

it.each<[string, () => ExplainFlags, string]>([
    [
        "another account's preview",
        () => ({ preview: writeJson({ steps: [{ op: "delete", urn, oldState: rule }], changeSummary: {} }) }),
        OTHER_ACCOUNT,
    ],
    [
        "another account's state with this one's log",
        () => ({ state: writeState(), recentCalls: true }),
        OTHER_ACCOUNT,
    ],
    [
        "a preview that failed",
        () => ({
            preview: writeJson({
                steps: [],
                changeSummary: {},
                diagnostics: [{ severity: "error", message: "Locked out." }],
            }),
        }),
        "a preview that failed, so it lacks steps: Locked out.",
    ],
    ["a preview that was cut short", () => ({ preview: writeJson({ steps: [] }) }), "not a complete preview"],
    ["two readers of standard input", () => ({ state: "-", preview: "-" }), "cannot both read"],
    ["a provider without a preview", () => ({ provider: "shop" }), "only applies to a preview"],
    ["pages without the log", () => ({ maxPages: "2" }), "only applies to the API log"],
    ["no pages", () => ({ recentCalls: true, maxPages: "0" }), "Invalid --max-pages"],
    ["a period longer than the log", () => ({ recentCalls: "33d" }), "Invalid --recent-calls"],
    [
        "one name for two identities",
        () => ({ identity: ["name=ada,ip=192.0.2.1", "name=ada,ip=192.0.2.2"] }),
        '"ada"',
    ],
])("refuses %s", async (_what, getFlags, reason) => {
    expect(await explain(getFlags())).toMatchObject({ error: expect.stringContaining(reason), out: "" });
});

it("warns about another account's state that has no account id", async () => {
    const { error, err } = await explain({ state: writeState({ ...rule, outputs }), recentCalls: true });
    expect([error, err]).toEqual([undefined, expect.stringContaining("may be another account")]);
});

it("takes no account id from another package's resource", async () => {
    const other = { ...rule, type: "cloudflare:index/zone:Zone" };
    const state = writeJson({ version: 3, deployment: { resources: [{ ...rule, outputs }, other] } });
    expect((await explain({ state, recentCalls: true })).error).toBeUndefined();
});

it.each([
    [[], expect.stringContaining("No identities to check")],
    [["name=ada,ip=192.0.2.2"], expect.stringContaining('"ada" (refused)')],
    [["name=ada,ip=192.0.2.1"], undefined],
])("--require-admitted decides on the identities %j", async (identity, expected) => {
    expect((await explain({ state: writeState(), identity, requireAdmitted: true })).error).toEqual(expected);
});
