/** Defines the tests that a gate must pass on the real engine while the component around it is refactored. */
import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { before, describe, it } from "mocha";
import { FederatedCredentials } from "../../../../sdk/aws";
import type { EngineStack } from "../../../../tools/pulumi/engine";
import { awsStacks } from "../../aws/aws-stacks";
import { createPlace, enterPlace, refactor, type AliasStyle } from "./places";
import { changesOf, skipWherePlain } from "../deployment";
import { RemoteComponent } from "../languages/examples";
import { failureOf } from "../secrets";

export const oidc = { issuer: "https://sso.example.org", clientIds: ["aws"] };
export const toRole = <Subject>(subject: Subject, label = "read") => ({
    subjects: [subject],
    managedPolicies: { [label]: "arn:aws:iam::aws:policy/ReadOnlyAccess" },
});
export const toRun = (declare: () => unknown) => ({
    outputs: false,
    program: () => Promise.resolve(void declare()),
});

/** Through the plugin, the subjects are secret. */
export function testRefactoredWrapper({ isPlugin }: { readonly isPlugin: boolean }): void {
    describe(`a refactored wrapper, ${isPlugin ? "through the plugin" : "with the dynamic provider"}`, function () {
        this.timeout(240_000);
        const open = awsStacks();
        let stack: EngineStack;
        let deployed = createPlace(1, "-sso");
        const run = (subject: string, place = deployed, style?: AliasStyle, label?: string) =>
            toRun(() => {
                const [name, opts] = enterPlace(place, deployed, style);
                if (!isPlugin)
                    return new FederatedCredentials(
                        name,
                        { oidc, roles: { admin: toRole(subject, label) } },
                        opts,
                    );
                const roles = { admin: toRole(pulumi.secret(subject), label) };
                return new RemoteComponent("portcullis:FederatedCredentials", name, { oidc, roles }, opts);
            });

        before(async function () {
            skipWherePlain(this);
            stack = await open(run("lovelace").program);
            await stack.up({ outputs: false });
        });

        // Only the new wrapper is created, and only the record has the component's name.
        for (const [kind, style, changes] of [
            ["new type", "transform", {}],
            ["new parent", "option", { create: 1 }],
        ] as const) {
            it(`hides no lock-out, and changes nothing even with a renamed label: ${kind} by ${style}`, async () => {
                const place = refactor(deployed, kind, 0);
                const { message } = await failureOf(stack.preview(run("typo", place, style)));
                assert.match(message, /lock out everybody/);
                assert.equal(/lovelace|typo/.test(message), !isPlugin, message);
                assert.deepEqual(changesOf(await stack.up(run("lovelace", place, style, style))), changes);
                deployed = place;
            });
        }

        it("hides no lock-out by a rename, also once a refused update has renamed only the parents", async () => {
            const place = refactor(deployed, "rename", deployed.wrappers.length - 1);
            for (const attempt of ["first", "second"])
                assert.match(
                    (await failureOf(stack.up(run("typo", place)))).message,
                    /lock out everybody/,
                    attempt,
                );
            assert.deepEqual(changesOf(await stack.up(run("lovelace", place))), { update: 1 });
            assert.equal(JSON.stringify(await stack.exportState()).includes("lovelace"), !isPlugin);
        });
    });
}
