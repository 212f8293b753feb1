/** Takes a rule over from OUTSCALE's own provider on the real engine, with the commands that the refusal prints. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { describe, it } from "mocha";
import { outscale } from "../../../../sdk";
import { openDeployment, OPENING, skipWherePlain } from "../../../support/shared/deployment";
import { failureOf } from "../../../support/shared/secrets";

type Entry = Record<"urn" | "id" | "provider", string>;

const ipRanges = ["192.0.2.0/24"];
const declare =
    (name: string, args: object = {}) =>
    () =>
        Promise.resolve({ id: new outscale.ApiAccessRule(name, { ipRanges, ...args }).id });

/** That provider is not installed. So its entry keeps this package's provider, which would fail to delete it. */
function toTheirs({ urn, id, provider }: Entry): object {
    const type = "outscale:index/apiAccessRule:ApiAccessRule";
    return {
        urn: [...urn.split("::").slice(0, 2), type, "theirs"].join("::"),
        type,
        custom: true,
        id,
        provider,
    };
}

describe("a rule that OUTSCALE's own provider holds", function () {
    this.timeout(OPENING);

    for (const plugin of [false, true])
        it(`is refused until it is released, ${plugin ? "with" : "without"} the plugin`, async function () {
            skipWherePlain(this);
            const deployment = await openDeployment({ program: declare("made"), plugin });
            const { stack, account } = deployment;
            try {
                const id = String((await stack.up()).outputs.id?.value);
                const state = await stack.exportState();
                const { resources, ...rest } = state.deployment as { resources: Entry[] };
                const changed = resources.map((each) => (each.id === id ? toTheirs(each) : each));
                await stack.importState({ ...state, deployment: { ...rest, resources: changed } });

                const program = declare("ours", { adopt: true });
                const { message } = await failureOf(stack.preview({ program }));
                const [, filter = ""] =
                    /pulumi stack export \| (.*) > /.exec(message) ?? assert.fail(message);
                const input = await stack.command(["stack", "export"]);
                await stack.command(
                    ["stack", "import"],
                    execFileSync("sh", ["-c", filter], { input, encoding: "utf8" }),
                );
                assert.equal((await stack.up({ program })).outputs.id?.value, id);
                assert.ok(account.rules().some((rule) => rule.ApiAccessRuleId === id));
            } finally {
                await deployment.close();
            }
        });
});
