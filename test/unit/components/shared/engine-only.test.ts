/** The checks and options that only a run of the engine has. */
import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { FederatedCredentials } from "../../../../components/aws/federated-credentials/federated-credentials";
import { writeProviderFile } from "../../../../components/vault/initialized-vault";
import { planUpgrade } from "../../../../components/vault/vault-cluster/upgrade/upgrade";
import { chooseProvider } from "../../../../provider/engine/classes/plugin";
import { deploy, preview } from "../../../../sdk/testing";
import { GITHUB, ROLES } from "../../../support/shared/components/gate-arguments";
import { useTemporaryFolders } from "../../cleanup";
import { useQuietConsole } from "../vault/scripted-providers";
import { hideMocks } from "./hide-mocks";

const createFolder = useTemporaryFolders();
useQuietConsole();

async function runAsEngine(work: (parent: pulumi.Resource) => unknown, config = {}): Promise<unknown> {
    const program = async () => {
        hideMocks();
        return { result: await work(new pulumi.ComponentResource("test:index:Any", "any")) };
    };
    return (await preview(program, { config })).outputs.result;
}

test("the identity provider loses its protection only for a confirmed lock-out, or an unknown issuer", async () => {
    const stack = await deploy(() => {
        new FederatedCredentials("sso", { oidc: GITHUB, roles: ROLES });
    });
    // The preview of another issuer asks whether the account has its provider.
    const call = ({ token }: pulumi.runtime.MockCallArgs) =>
        token.endsWith(":getOpenIdConnectProvider") ? {} : undefined;
    const isProtected = async (changes: object) => {
        const { outputs } = await stack.preview(
            async () => {
                hideMocks();
                let provider: pulumi.CustomResourceOptions = {};
                // The mock monitor cannot run a transform, so it is taken out and run here.
                const takeTransforms: pulumi.ResourceTransformation = ({ name, props, opts }) => {
                    if (name !== "sso-provider") return undefined;
                    provider = opts;
                    return { props, opts: { ...opts, transforms: [], protect: false } };
                };
                new FederatedCredentials(
                    "sso",
                    { oidc: GITHUB, roles: ROLES, ...changes },
                    { transformations: [takeTransforms] },
                );
                const result = await provider.transforms?.[0]?.({
                    name: "",
                    type: "",
                    custom: true,
                    props: {},
                    opts: provider,
                });
                return { isProtected: (result?.opts ?? provider).protect === true };
            },
            { mocks: { call } },
        );
        return outputs.isProtected;
    };
    const oidc = { ...GITHUB, issuer: "https://other.example.org" };
    const refusal = await isProtected({ oidc }).catch(String);
    const allowLockout = /allowLockout: "(.+?)"/.exec(String(refusal))?.[1];
    expect(await isProtected({ allowLockout })).toBe(true);
    expect(await isProtected({ oidc, allowLockout })).toBe(false);
    expect(await isProtected({ oidc: { ...GITHUB, issuer: pulumi.output(pulumi.unknown) } })).toBe(false);
}, 30_000);

test("a new cluster waits for all its nodes", async () => {
    const plan = { settings: { clusterName: "vault", rolling: true, nodes: 3 } };
    // The casts leave out what only an existing group needs.
    const upgrade = await runAsEngine((parent) =>
        planUpgrade(parent, plan as never, { history: {} } as never, { digest: "a", subnetIds: [] } as never),
    );
    expect(upgrade).toMatchObject({ awaitedNodes: 3, refreshesGroup: false });
});

test("only its owner can read a file for the Vault provider", async () => {
    const path = join(createFolder(), "key.pem");
    jest.spyOn(pulumi.runtime, "getEngine").mockReturnValue({} as never);
    await writeProviderFile(path, "key");
    expect([readFileSync(path, "utf8"), statSync(path).mode & 0o777]).toEqual(["key", 0o600]);
});

test.each([
    ["outscale:Ca", {}],
    ["shared:AccessRecord", { "portcullis:plugin": true }],
])("%s is not served by a project's older copy of the package, with %j", async (token, config) => {
    const project = createFolder();
    const copy = join(project, "node_modules/pulumi-portcullis");
    mkdirSync(copy, { recursive: true });
    writeFileSync(join(copy, "package.json"), '{"version":"0.1.0"}');
    const choose = () => {
        jest.spyOn(process, "cwd").mockReturnValueOnce(project);
        return chooseProvider(token, "any", {});
    };
    await expect(runAsEngine(choose, config)).rejects.toThrow("its resources with 0.1.0");
});

test("a component package is refused in a project that cannot start a dynamic provider", async () => {
    const project = createFolder();
    const choose = () => {
        const spies = [
            jest.spyOn(process, "cwd").mockReturnValue(project),
            jest.spyOn(pulumi.runtime, "getStackResource").mockReturnValue(undefined),
        ];
        try {
            return chooseProvider("shared:AccessRecord", "any", {});
        } finally {
            for (const spy of spies) spy.mockRestore();
        }
    };
    await expect(runAsEngine(choose)).rejects.toThrow("Install the npm packages");
});
