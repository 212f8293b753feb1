/** What the import of a KMS key or an IAM role may remove from it. */
import { expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { withPolicyCheck } from "../../../../../components/shared/aws/adopted-policies";
import { deploy } from "../../../../../sdk/testing";
import { useQuietConsole } from "../../vault/scripted-providers";

useQuietConsole();

const [KEY, ROLE] = ["aws:kms/key:Key", "aws:iam/role:Role"];
const toPolicy = (...names: string[]) =>
    JSON.stringify({
        Statement: names.map((Sid) => ({
            Sid,
            Effect: "Allow",
            Action: "kms:Decrypt",
            Principal: { AWS: Sid },
        })),
    });

/** Returns the id to import, or the refusal. */
async function adopt(
    type: string,
    real: Record<string, string>,
    props: object,
    allowLockout?: string,
    children: object[] = [],
) {
    const program = async () => {
        const parent = new pulumi.ComponentResource("test:index:Cluster", "main");
        const context = {
            name: "main",
            parent,
            guard: (work: () => unknown) => work(),
            readChildren: () => Promise.resolve(children),
        };
        const findId = withPolicyCheck(context as never, () => Promise.resolve("id"), allowLockout, "nodes");
        return {
            result: await findId({ type, name: "main-it", props, opts: {}, custom: true }).catch(String),
        };
    };
    return String(
        (
            await deploy(program, {
                mocks: { newResource: () => ({ id: "id", state: real }), call: () => real },
            })
        ).outputs.result,
    );
}

test("a key keeps its statements, except the one that is meant to be replaced", async () => {
    const real = { policy: toPolicy("nodes", "drill") };
    expect(await adopt(KEY, real, { policy: toPolicy("drill", "new") })).toBe("id");
    expect(await adopt(KEY, real, { policy: toPolicy("new") })).toContain("kms:Decrypt on * for drill");
    expect(await adopt(KEY, real, { policy: toPolicy("new") }, undefined, [{ suffix: "it" }])).toBe("id");
});

test("one value confirms the losses of several objects, which are refused in turn", async () => {
    const readToken = (text: string) => /allowLockout: "(.+?)"/.exec(text)?.[1];
    const key = (token?: string) => adopt(KEY, { policy: toPolicy("drill") }, { policy: toPolicy() }, token);
    const role = (token?: string) => adopt(ROLE, { permissionsBoundary: "limit" }, {}, token);
    const second = await role(readToken(await key()));
    expect(second).toContain("the boundary limit");
    expect([await key(readToken(second)), await role(readToken(second))]).toEqual(["id", "id"]);
});
