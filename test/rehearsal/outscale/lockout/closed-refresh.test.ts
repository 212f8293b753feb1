/** A refresh of an account that is closed to the access key alone: no program runs to say what to present. */
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { accountProgram, EC } from "../../../support/outscale/account-program";
import {
    changesOf,
    openDeployment,
    OPENING,
    OUTSIDE,
    type Deployment,
} from "../../../support/shared/deployment";

/** More than the engine reads at once, so that some are read long after the plan and some beside it. */
const RULES = 12;

describe("the refresh of a closed account on the real engine", function () {
    this.timeout(180_000);

    let deployment: Deployment;

    before(async function () {
        this.timeout(OPENING);
        const clients = ["ada", "ben", "cy"];
        deployment = await openDeployment({
            program: accountProgram({
                clients: Object.fromEntries(clients.map((name) => [name, EC])),
                rules: Object.fromEntries(
                    Array.from({ length: RULES }, (_, index) => [`rule-${index}`, { cns: [...clients] }]),
                ),
                protect: clients.map((client) => ({ client })),
            }),
        });
        await deployment.stack.up({ outputs: false });
    });

    after(() => deployment.close());

    for (const [words, options] of [
        ["one resource at a time", { parallel: 1 }],
        ["four at a time", { parallel: 4 }],
        ["as many at a time as the engine likes", {}],
    ] as const) {
        it(`presents the certificate of the plan's state: ${words}`, async () => {
            const { account, emulator, stack } = deployment;
            assert.equal(account.admits({ sourceAddress: OUTSIDE, certificate: undefined }), false);
            const before = emulator.calls.length;
            assert.deepEqual(changesOf(await stack.refresh(options)), {});
            assert.ok(emulator.calls.length > before, "the account was asked");
        });
    }
});
