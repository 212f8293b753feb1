/** Whose deployed policy explains an account's trusted session, in an update that changes the provider. */
import { expect, test } from "@jest/globals";
import { Declarations } from "../../../../../provider/engine/declarations";
import { findUndeclaredSession } from "../../../../../provider/outscale/policy/undeclared-session";
import { getRunState } from "../../../../../provider/outscale/run-state";

test.each([
    ["123456789012", 0],
    ["210987654321", 1],
    [undefined, 1],
])(
    "a policy of another provider, deployed to the account %s, gives %i refusals",
    async (accountId, count) => {
        const context = { declared: new Declarations() };
        const policy = {
            type: "portcullis:outscale:ApiAccessPolicy",
            name: "account-policy",
            provider: "former",
            outputs: { requireTrustedEnv: true, accountId },
        };
        Object.assign(getRunState(context), {
            accountId: "123456789012",
            stackState: Promise.resolve([policy]),
        });
        const live = { requireTrustedEnv: true, maxAccessKeyExpirationSeconds: 86_400 };
        expect(await findUndeclaredSession(live, context as never, "account-policy")).toHaveLength(count);
    },
);
