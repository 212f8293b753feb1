/** Times a refused `destroy` of the Vault example on the older Pulumi CLI, which walks every path through its dependencies. */
import assert from "node:assert/strict";
import { z } from "zod";
import { VaultPlatform } from "../../test/support/vault/vault-platform";
import type { Benchmark } from "../figure";
import { summarizePairs, timePairs } from "../pairs";

const requestsSchema = z.object({ intermediate: z.string(), server: z.string() });

export const refusedDestroy: Benchmark = {
    name: "vault-refused-destroy",
    goal: { atMost: 2 },
    async measure(scope) {
        const platform = await VaultPlatform.open({ skip: () => assert.fail("A program is missing.") });
        scope.onClose(() => platform.close());
        await platform.openStack({ environment: { PORTCULLIS_OLDER_PULUMI: "1" } });
        const { stack } = platform;
        scope.progress.step("deploying the example");
        await platform.sign(requestsSchema.parse((await stack.up()).outputs.requests?.value));
        platform.introduce();
        platform.operator.write("issuer.csr", String((await stack.up()).outputs.issuerRequest?.value));
        await platform.signBelow("issuer", "issuer.csr", "issuer.pem");
        // These would wait for cert-manager.
        platform.edit = (source) =>
            source.replace("kubernetes.deploy(", "vault.whenSigned = () => undefined;\n$&");
        await stack.up({ outputs: false });
        const destroy = () => assert.rejects(stack.destroy(), /protected/);
        return summarizePairs(
            await timePairs(destroy, () => stack.preview(), { atLeast: 3, atMost: 3, timeBudgetMs: 0 }),
        );
    },
};
