/** Each recipe of "Go beyond a component" deploys, and warns of nothing. */
import { expect, test } from "@jest/globals";
import { ComponentResource, getStack, type runtime } from "@pulumi/pulumi";
import { AuthBackendRole } from "@pulumi/vault/jwt/authBackendRole";
import { FederatedCredentials, SshCertificates } from "../../../sdk/aws";
import { deploy, preview } from "../../../sdk/testing";
import { VaultAccess } from "../../../sdk/vault";
import { readBlock, runSource } from "../../support/shared/pages";

const REVIEW_STACK = "Let CI create and destroy a stack";
const PROVIDER = { url: "token.actions.githubusercontent.com", clientIdLists: ["sts.amazonaws.com"] };
const mocks = {
    call: ({ token, inputs }: runtime.MockCallArgs) =>
        token.endsWith(":getOpenIdConnectProvider") ? { ...(inputs as object), ...PROVIDER } : undefined,
};

const toProgram = (heading: string) => () => {
    const source = readBlock("docs/operate/beyond-components.md", heading, "ts");
    runSource(source, {
        FederatedCredentials,
        SshCertificates,
        VaultAccess,
        getStack,
        jwt: { AuthBackendRole },
    });
};

test.each([
    ["Add a plain resource", "AuthBackendRole", { backend: "jwt-prod", roleName: "node-agent" }],
    ["Change a child", "Function", { memorySize: 2048 }],
    [REVIEW_STACK, "Role", { name: "review-12-deploy" }],
])("%s", async (heading, type, inputs) => {
    const [program, options] = [toProgram(heading), { stack: "review-12", mocks }];
    expect((await preview(program, options)).warnings).toEqual([]);
    const stack = await deploy(program, options);
    expect(
        stack.resources.filter((each) => each.type.endsWith(`:${type}`)).map((each) => each.inputs),
    ).toContainEqual(expect.objectContaining(inputs));
    expect(await stack.preview(program, { mocks })).toMatchObject({
        warnings: [],
        messages: [],
        changes: [],
    });
});

test("only a review stack can be removed in one step", async () => {
    const remove = async (stack: string) => {
        const deployed = await deploy(toProgram(REVIEW_STACK), { stack, mocks });
        await deployed.update(() => new ComponentResource("example:index:Rest", "rest"));
        return deployed.resources.map(({ name }) => name);
    };
    expect(await remove("review-12")).toEqual(["project-review-12", "rest"]);
    await expect(remove("prod")).rejects.toThrow(/protect/);
});
