/** A former provider deletes as the current one would. A script stands in for the CLI, with a Pulumi Cloud organization. */
import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect, test } from "@jest/globals";
import { AccountMfa } from "../../../../../sdk";
import { revealSecrets } from "../../../../../sdk/testing/values";
import { EC } from "../../../../support/outscale/account-program";
import { startProcess } from "../../../../support/outscale/outscale";
import { useEnvironment, useTemporaryFolders } from "../../../../unit/cleanup";
import { AccountStack } from "../../../../unit/provider/outscale/account-stack";
import { ProviderProcess } from "../../../../unit/provider/outscale/provider-process";

const createFolder = useTemporaryFolders();
const { PATH = "" } = process.env;
const OTHER_ACCOUNT = "210987654321";
const setVariable = useEnvironment();

/** Deploys an account, and deletes one resource after all others have moved to another provider. */
async function deleteAfterMove(
    name: string,
    { isDeclaredAgain = false, movedOutputs = {}, ownOutputs = {}, hidesSecrets = false } = {},
) {
    const stack = new AccountStack();
    await stack.up(
        () =>
            new AccountMfa("account", {
                authority: EC,
                clients: { operator: EC },
                backupIpRanges: ["192.0.2.10/32"],
            }),
    );
    const stored = stack.find(name);
    const own = { ...stored, outputs: { ...stored.outputs, ...ownOutputs } };
    const toEntry = ({ urn, type, id, isCustom, outputs }: typeof own, provider: string, more = {}) => ({
        urn,
        type,
        id,
        parent: stack.find("account").urn,
        custom: isCustom,
        provider: `urn:pulumi:prod::gates::pulumi:providers:pulumi-nodejs::${provider}::${provider}-id`,
        outputs: { ...revealSecrets(outputs), ...more },
    });
    const moved = stack.resources.filter((resource) => isDeclaredAgain || resource.name !== name);
    const resources = [
        ...moved.map((resource) => toEntry(resource, "shop", movedOutputs)),
        toEntry(own, "default"),
    ];
    const folder = createFolder();
    writeFileSync(join(folder, "state"), JSON.stringify({ deployment: { resources } }));
    const script = `#!/bin/sh
case "$*" in
    "stack ls"*) echo '[{"name":"acme/dev"},{"name":"acme/prod"}]' ;;
    ${hidesSecrets ? "*--show-secrets*) exit 1 ;;" : ""}
    *--stack=acme/prod*) cat "${folder}/state" ;;
    *) exit 1 ;;
esac`;
    writeFileSync(join(folder, "pulumi"), script, { mode: 0o755 });
    setVariable("PATH", [folder, PATH].join(delimiter));
    const { context } = startProcess(stack.account);
    const former = new ProviderProcess([], () => context.client);
    former.declared.findRunningStack = () => Promise.resolve("prod");
    const before = stack.account.rules().length;
    await former.destroy([own]);
    return { addedRules: stack.account.rules().length - before };
}

test("a rule that a protected client needs is not deleted", async () => {
    await expect(deleteAfterMove("account-rule-certificate-1")).rejects.toThrow(/lock out[^]*operator/);
});

test.each(["account-backup-rule", "account-ca-1", "account-default-rule", "account-settled"])(
    "%s changes nothing if another resource has taken its place",
    async (name) => {
        expect(await deleteAfterMove(name, { isDeclaredAgain: true })).toEqual({ addedRules: 0 });
    },
);

test("a retired rule is restored with the other provider's certificate", async () => {
    expect(await deleteAfterMove("account-default-rule")).toEqual({ addedRules: 1 });
});

test("another account's resources do not count, and a move to that account leaves this one alone", async () => {
    const options = { isDeclaredAgain: true, movedOutputs: { accountId: OTHER_ACCOUNT } };
    expect((await deleteAfterMove("account-settled", options)).addedRules).toBeGreaterThan(0);
    setVariable("PORTCULLIS_ADOPT_ACCOUNT", OTHER_ACCOUNT);
    expect(await deleteAfterMove("account-settled", options)).toEqual({ addedRules: 0 });
});

test("nothing is deleted if the other provider's resources cannot be decrypted", async () => {
    await expect(deleteAfterMove("account-settled", { hidesSecrets: true })).rejects.toThrow(
        "without a prompt",
    );
});

test("a state that cannot show its account relies on the rest of its component", async () => {
    const ownOutputs = { accountId: undefined };
    expect(await deleteAfterMove("account-default-rule", { ownOutputs })).toEqual({ addedRules: 1 });
});
