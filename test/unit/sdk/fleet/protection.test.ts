/** Which protection `fleet destroy` lifts, and that a refusal leaves the state as it is. */
import { expect, test } from "@jest/globals";
import { liftDefaultProtection } from "../../../../sdk/fleet/protection";

const URN = "urn:pulumi:shop::fleet::";
const parent = `${URN}portcullis:index:AccountMfa::account`;
const child = (type: string, more: object) => ({
    urn: `${URN}portcullis:index:AccountMfa$${type}::account-child`,
    type,
    parent,
    protect: true,
    ...more,
});
const BY_DEFAULT = child("portcullis:index:Anchor", { inputs: { isDefault: true } });
const BUCKET = { urn: `${URN}aws:s3/bucket:Bucket::logs`, type: "aws:s3/bucket:Bucket" };

async function lift(resources?: readonly object[]) {
    const commands: string[] = [];
    const refusal = await liftDefaultProtection((args) => {
        commands.push(args.slice(0, 2).join(" "));
        return Promise.resolve(JSON.stringify({ deployment: { resources } }));
    }).catch(String);
    return { isLifted: commands.includes("state unprotect"), refusal };
}

test("lifts the protection that a component has by default", async () => {
    expect(await lift([BY_DEFAULT, BUCKET])).toEqual({ isLifted: true, refusal: undefined });
});

test.each([[undefined], [[BUCKET]]])("leaves a stack without protection alone", async (resources) => {
    expect(await lift(resources)).toEqual({ isLifted: false, refusal: undefined });
});

test.each([
    ["a component that asks for it", child("portcullis:index:Anchor", {}), "account"],
    ["a component's key", child("aws:kms/key:Key", { inputs: { isDefault: true } }), "account"],
    [
        "the program's own resource",
        { ...BUCKET, parent: `${URN}pulumi:pulumi:Stack::s`, protect: true },
        "logs",
    ],
])("refuses a stack that protects %s", async (_what, resource, name) => {
    const { isLifted, refusal } = await lift([BY_DEFAULT, resource]);
    expect(refusal).toContain(`it protects ${name}. Nothing was changed.`);
    expect(isLifted).toBe(false);
});
