/** `preview` as a user's tests call it: planned changes, unknown values, messages and refusals. */
import { afterEach, beforeEach, describe, expect, it, jest } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { OutscaleAccount } from "../../../../emulators/outscale/account";
import { outscale, pki } from "../../../../sdk";
import { deploy, DeploymentError, preview, type Preview } from "../../../../sdk/testing";
import { tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import { classOf } from "../../../unit/components/shared/declare";
import { programs, type Bag } from "../../../unit/components/shared/programs";
import { account, Bucket, EC, FORGETFUL, sso } from "../../../unit/sdk/testing/fixture";

const listChanges = ({ changes }: Preview): string[] =>
    changes.map(({ operation, name }) => `${operation} ${name}`).sort();

const authority = (commonName: string, opts?: pulumi.CustomResourceOptions) => () => {
    const { certificatePem } = new pki.CertificateAuthority(
        "root",
        { permanent: false, commonName, ...EC },
        opts,
    );
    return { certificatePem, id: new outscale.Ca("ca", { caPem: certificatePem }).id };
};

const lockOut = () =>
    new outscale.ApiAccessPlan("plan", {
        rules: [{ name: "office", ipRanges: ["192.0.2.0/24"] }],
        protect: [{ name: "ada", sourceIp: "198.51.100.7" }],
    });

beforeEach(() => {
    for (const method of ["log", "warn", "error"] as const) jest.spyOn(console, method).mockReturnValue();
});
afterEach(() => void jest.restoreAllMocks());

describe("a first preview", () => {
    it("is a dry run that knows inputs, but no ids or computed outputs", async () => {
        const applied = jest.fn();
        const { changes, outputs, resources } = await preview(() => {
            const created = authority("Example")();
            created.certificatePem.apply(applied);
            return { ...created, isDryRun: pulumi.runtime.isDryRun(), word: pulumi.secret("word") };
        });
        expect(changes).toEqual([
            { operation: "create", type: "portcullis:pki:CertificateAuthority", name: "root" },
            { operation: "create", type: "portcullis:outscale:Ca", name: "ca" },
        ]);
        expect(outputs).toEqual({
            certificatePem: pulumi.unknown,
            id: pulumi.unknown,
            isDryRun: true,
            word: "word",
        });
        expect(resources.slice(1)).toMatchObject([
            { outputs: { commonName: "Example" } },
            { inputs: { caPem: pulumi.unknown } },
        ]);
        expect(applied).not.toHaveBeenCalled();
    });

    it.each<[string, (bucket: Bucket) => unknown, object]>([
        ["a list", ({ id }) => [id], {}],
        ["a text", () => "text", {}],
        ["an unknown output", ({ id }) => id, {}],
        ["a secret object", () => pulumi.secret({ a: 1 }), { a: 1 }],
    ])("has the outputs of a deployment if the program returns %s", async (_what, select, expected) => {
        const program = () => select(new Bucket("a"));
        expect((await preview(program)).outputs).toEqual(expected);
        expect((await deploy(program)).outputs).toEqual(expected);
    });

    it("does not warn about the settings of a real account", async () => {
        const config = { "outscale:region": "eu-west-2a" };
        expect((await preview(account(), { config })).warnings).toEqual([]);
    });

    it("asks the user's mocks only about objects that exist", async () => {
        const program = () => ({
            created: new Bucket("created").domain,
            read: new Bucket("read", { id: "a" }).domain,
            imported: new Bucket("imported", { import: "b" }).domain,
        });
        const result = await preview(program, {
            mocks: { newResource: ({ id }) => ({ state: { domain: id } }) },
        });
        expect(result.outputs).toEqual({ created: pulumi.unknown, read: "a", imported: "b" });
        expect(listChanges(result)).toEqual(["create created", "import imported"]);
    });

    it.each([
        ["locks somebody out", lockOut, "would lock out"],
        [
            "fails a provider's check",
            () => new outscale.ApiAccessRule("a", { ipRanges: ["b"] }),
            "a: ipRanges",
        ],
        ["throws", () => Promise.reject(new Error("Not today.")), "Not today."],
        ["declares nothing", () => undefined, "declared no resources"],
        ["logs an error", () => pulumi.log.error("No."), "logged an error"],
    ])("rejects a program that %s", async (_what, program, message) => {
        await expect(preview(program)).rejects.toThrow(message);
    });
});

describe("a preview of a change", () => {
    it("knows the outputs of what stays, and follows a replacement to its dependents", async () => {
        const stack = await deploy(authority("Example"));
        const replaced = await stack.preview(authority("Other"));
        expect(listChanges(replaced)).toEqual(["replace ca", "replace root"]);
        expect(replaced.outputs).toEqual({ certificatePem: pulumi.unknown, id: pulumi.unknown });
        expect(await stack.preview(authority("Example"))).toMatchObject({
            changes: [],
            outputs: stack.outputs,
        });
    });

    it.each([false, true])("knows stable outputs only with the plugin (%s)", async (isPlugin) => {
        const program = () => {
            const description = new pulumi.Config().get("text") ?? "first";
            const { id, ruleId } = new outscale.ApiAccessRule("office", {
                ipRanges: ["192.0.2.0/24"],
                description,
            });
            return { id, ruleId };
        };
        const config = { "portcullis:plugin": isPlugin };
        const stack = await deploy(program, { config });
        const result = await stack.preview(program, { config: { ...config, text: "second" } });
        expect(listChanges(result)).toEqual(["update office"]);
        expect(result.outputs).toEqual({ ...stack.outputs, ...(!isPlugin && { ruleId: pulumi.unknown }) });
    });

    it.each<[string, pulumi.CustomResourceOptions, pulumi.Inputs, string[]]>([
        ["an input that the ARN does not have", {}, { tags: { a: "b" } }, ["update logs"]],
        ["an input that the ARN has", {}, { bucket: "other" }, ["update logs", "update reader"]],
        ["ignoreChanges", { ignoreChanges: ["bucket"] }, { bucket: "other" }, []],
        [
            "replaceOnChanges",
            { replaceOnChanges: ["tags"] },
            { tags: { a: "b" } },
            ["replace logs", "update reader"],
        ],
    ])("plans for another provider's resource with %s", async (_what, opts, inputs, expected) => {
        const program = (given: pulumi.Inputs) => () =>
            new Bucket("reader", {}, { source: new Bucket("logs", opts, given).arn });
        const stack = await deploy(program({}));
        expect(listChanges(await stack.preview(program(inputs)))).toEqual(expected);
    });

    it("stays in the deployed project and stack", async () => {
        const program = () => new Bucket("a");
        const stack = await deploy(program, { project: "shop", stack: "prod" });
        const options = { project: "other", stack: undefined, config: {} };
        expect((await stack.preview(program, options)).changes).toEqual([]);
    });

    it("keeps an ignored input secret", async () => {
        const program = (text: string) => () => {
            const args = { ipRanges: ["192.0.2.0/24"], description: pulumi.secret(text) };
            const { description } = new outscale.ApiAccessRule("office", args, {
                ignoreChanges: ["description"],
            });
            return { description, isSecret: pulumi.isSecret(description) };
        };
        const stack = await deploy(program("first"));
        expect((await stack.preview(program("second"))).outputs).toEqual({
            description: "first",
            isSecret: true,
        });
    });

    it("plans a rename as a creation and a deletion, unless it has an alias", async () => {
        const stack = await deploy(() => new Bucket("a"));
        expect(listChanges(await stack.preview(() => new Bucket("b")))).toEqual(["create b", "delete a"]);
        expect(listChanges(await stack.preview(() => new Bucket("b", { aliases: [{ name: "a" }] })))).toEqual(
            [],
        );
    });

    it("refuses to delete or replace what is protected", async () => {
        const stack = await deploy(authority("Example", { protect: true }));
        await expect(stack.preview(() => new Bucket("a"))).rejects.toThrow("root: It is protected, so");
        await expect(stack.preview(authority("Other", { protect: true }))).rejects.toThrow(
            "commonName would replace it",
        );
        expect(listChanges(await stack.preview(authority("Other")))).toContain("replace root");
    });

    it("only reads the account, and leaves the stack as it was", async () => {
        const stack = await deploy(account({ accessKeys: { old: { lifetime: "60d" } } }));
        const before = JSON.stringify(stack);
        const execute = jest.spyOn(OutscaleAccount.prototype, "execute");
        const changed = account({
            backupIpRanges: ["192.0.2.11/32"],
            accessKeys: { ci: { lifetime: "60d" } },
        });
        const first = await stack.preview(changed);
        expect(first.changes.map(({ operation }) => operation)).toEqual(
            expect.arrayContaining(["create", "update", "delete"]),
        );
        expect(first.messages.join()).toContain("192.0.2.11");
        await expect(stack.preview(account(FORGETFUL))).rejects.toThrow("would lock out operator");
        expect(listChanges(await stack.preview(changed))).toEqual(listChanges(first));
        expect(execute).toHaveBeenCalled();
        expect(execute.mock.calls.filter(([call]) => !call.startsWith("Read"))).toEqual([]);
        expect(JSON.stringify(stack)).toBe(before);
    });

    it.each<[string, Bag, Bag]>([
        ["DevelopmentVault", {}, { clients: { cidrs: ["10.1.0.0/16"] } }],
        ["FederatedCredentials", {}, { oidc: { issuer: "https://login.example.org", clientIds: ["other"] } }],
        ["HsmCluster", { clientSecurityGroupIds: { runner: "sg-0123456789abcdef0" } }, {}],
        ["SshCertificates", {}, { callers: { master: "other" } }],
        ["SshCertificates", {}, { principals: ["other"] }],
        ["SshKeyRotation", {}, { readers: { master: "other" } }],
        ["SshKeyRotation", {}, { user: "other" }],
        ["VaultAccess", {}, { groups: { others: { administrators: true } } }],
        ["VaultAccess", {}, { workloads: undefined }],
        ["VaultCluster", {}, { clients: { cidrs: ["172.16.0.0/16"] } }],
        ["VaultPki", {}, { authMount: "other" }],
    ])("refuses a lock-out at %s, from %j to %j", async (kind, before, after) => {
        const args = programs(await tlsFiles())[kind]?.[0];
        const program = (more: Bag) => () => new (classOf(kind))("main", { ...args, ...more }, {});
        const stack = await deploy(program(before));
        const refused = stack.preview(program(after));
        await expect(refused).rejects.toThrow(DeploymentError);
        await expect(refused).rejects.toThrow("would lock out");
        expect((await stack.preview(program(before))).changes).toEqual([]);
    });
});

describe("a preview's messages", () => {
    it("tell who gains access", async () => {
        const stack = await deploy(sso(["ada"]));
        const { changes, messages } = await stack.preview(sso(["ada", "grace"]));
        expect(changes).toContainEqual({
            operation: "update",
            type: "aws:iam/role:Role",
            name: "sso-admin",
        });
        expect(messages.join()).toContain("grace");
    });

    it("are its own among concurrent previews, and are still printed", async () => {
        const { log, warn } = console;
        const program = (name: string) => async () => {
            await pulumi.log.warn(`warning of ${name}`, new Bucket(name));
            await pulumi.log.info(`note of ${name}`);
        };
        const refused = preview(lockOut).catch(String);
        expect(await Promise.all([preview(program("a")), refused, preview(program("b"))])).toMatchObject([
            { warnings: ["warning of a"], messages: ["note of a"] },
            expect.stringContaining("would lock out"),
            { warnings: ["warning of b"], messages: ["note of b"] },
        ]);
        expect(warn).toHaveBeenCalledWith(expect.stringContaining("warning of a"));
        expect([console.log, console.warn]).toEqual([log, warn]);
    });
});
