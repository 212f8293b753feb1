/** The lock-out check on the real engine, through refactorings, a denied deletion, and a backend with the old layout. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { before, describe, it } from "mocha";
import { formatPreviewComment } from "../../../cli/fleet/preview-comment";
import { assessStack } from "../../../cli/status/assess";
import { parseStateDetails } from "../../../provider/engine/state/exported-state";
import { FederatedCredentials } from "../../../sdk/aws";
import type { EngineStack } from "../../../tools/pulumi/engine";
import { awsStacks } from "../../support/aws/aws-stacks";
import {
    oidc,
    testRefactoredWrapper,
    toRole,
    toRun,
} from "../../support/shared/components/refactored-wrapper";
import { printRealPlan } from "../../support/review/engine";
import { skipWherePlain } from "../../support/shared/deployment";
import { failureOf } from "../../support/shared/secrets";

testRefactoredWrapper({ isPlugin: false });

describe("a stack on a backend with the old layout", function () {
    this.timeout(240_000);
    const open = awsStacks();
    let stack: EngineStack;
    const run = (...names: string[]) =>
        toRun(() => {
            const roles = Object.fromEntries(names.map((name) => [name, toRole(name)]));
            return new FederatedCredentials("sso", { oidc, roles, deletionProtection: false });
        });
    const readStatus = async () => {
        const details = parseStateDetails(await stack.command(["stack", "export"]), "the export");
        const { state, gates } = assessStack(details, { now: new Date(), until: new Date() });
        return [state, ...gates.flatMap(({ entries }) => entries.map(({ who }) => who))];
    };
    const commentOn = async (options: ReturnType<typeof toRun>) =>
        formatPreviewComment({ stack: "prod", output: await printRealPlan(stack, options) });

    before(async function () {
        skipWherePlain(this);
        const environment = {
            PULUMI_DIY_BACKEND_LEGACY_LAYOUT: "true",
            PULUMI_DIY_BACKEND_IGNORE_DEPRECATION_WARNING: "1",
        };
        stack = await open(run("ada", "eve").program, { environment });
        await stack.up({ outputs: false });
    });

    it("refuses a lock-out, and heads the comment with its confirmation", async () => {
        const [allowLockout = ""] =
            /from-\w+/.exec((await failureOf(stack.preview(run("typo")))).message) ?? [];
        const confirmed = toRun(
            () => new FederatedCredentials("sso", { oidc, roles: { typo: toRole("typo") }, allowLockout }),
        );
        assert.match(await commentOn(confirmed), /A lock-out is confirmed\. 2 lose access, 1 gains\n/);
    });

    it("counts a role whose deletion was denied, until it is gone", async () => {
        const aws = createServer((request, response) => {
            void json(request).then((body) =>
                response
                    .writeHead((body as { operation: string }).operation === "delete" ? 403 : 200)
                    .end("{}"),
            );
        });
        await once(aws.listen(0, "127.0.0.1"), "listening");
        const environment = {
            PORTCULLIS_AWS_HOOK: `http://127.0.0.1:${(aws.address() as AddressInfo).port}`,
        };
        await failureOf(stack.up({ ...run("ada"), environment })).finally(() => aws.close());
        assert.deepEqual(await readStatus(), ["attention", "ada", "eve"]);
        assert.match((await stack.up(run("ada"))).stdout, /- eve: /);
        assert.deepEqual(await readStatus(), ["ok", "ada"]);
        await stack.preview({ ...run("ada"), expectNoChanges: true });
    });

    it("says in the comment what the removal of the gate closes", async () => {
        assert.match(
            await commentOn(toRun(() => undefined)),
            /1 gate is removed[^]*Removing the FederatedCredentials `sso`\*\* disables[^]*- role ada: /,
        );
    });
});
