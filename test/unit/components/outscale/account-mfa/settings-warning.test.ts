/** Only a program that shares its providers' environment may say that their settings are missing. */
import { expect, test } from "@jest/globals";
import { preview } from "../../../../../sdk/testing";
import { useEnvironment, useTemporaryFolders } from "../../../cleanup";
import { mfa } from "../../../provider/outscale/account-stack";
import { hideMocks } from "../../shared/hide-mocks";

const createFolder = useTemporaryFolders();
const setVariable = useEnvironment();

test.each([
    ["@pulumi/pulumi/cmd/run", true],
    ["deploy-inline.js", false],
])("without keys, a program that runs in %s warns: %p", async (script, warns) => {
    for (const name of Object.keys(process.env))
        if (/^(OSC_|OUTSCALE_|CI$)/.test(name)) setVariable(name, undefined);
    setVariable("HOME", createFolder());
    const { argv } = process;
    process.argv = ["node", script];
    try {
        const { warnings } = await preview(() => {
            hideMocks();
            return mfa()();
        });
        expect(warnings.join().includes("will fail")).toBe(warns);
    } finally {
        process.argv = argv;
    }
});
