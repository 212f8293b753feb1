/** `deploy` and `createMocks` as a user's tests call them: refusals, updates, own mocks, and who gets in. */
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, it, jest } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { AccountMfa, Provider } from "../../../../sdk";
import { FederatedCredentials } from "../../../../sdk/aws";
import { createMocks, deploy, DeploymentError, type Caller } from "../../../../sdk/testing";
import { withLocalStorage } from "../../../../sdk/testing/sdk-internals";
import { metadataOf } from "../../../support/aws/sign-in/saml-metadata";
import { tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import { account, Bucket, EC, FORGETFUL, sso } from "../../../unit/sdk/testing/fixture";

beforeEach(() => {
    for (const method of ["log", "warn", "error"] as const) jest.spyOn(console, method).mockReturnValue();
});
afterEach(() => void jest.restoreAllMocks());

describe("deploy", () => {
    it.each([
        ["a lock-out", FORGETFUL, "This change would lock out operator. Nothing was changed."],
        ["a wrong plain value", { backupIpRanges: ["not an address"] }, "backupIpRanges"],
        ["a wrong output", { clients: { operator: { ...EC, validity: pulumi.output("soon") } } }, "validity"],
    ])("rejects %s", async (_what, args, message) => {
        await expect(deploy(account(args))).rejects.toThrow(message);
    });

    it("rejects with the message of a mocked function's error", async () => {
        const mocks = { call: () => Promise.reject(new Error("no such zone")) };
        const program = () => pulumi.runtime.invoke("aws:route53/getZone:getZone", {});
        await expect(deploy(program, { mocks })).rejects.toThrow("no such zone");
    });

    it("leaves the stack as it was after a refusal, and deletes what an update removes", async () => {
        const stack = await deploy(account());
        const { outputs } = stack;
        const refused = stack.update(account(FORGETFUL));
        await expect(refused).rejects.toThrow(DeploymentError);
        await expect(refused).rejects.toThrow("would lock out operator. Nothing was changed.");
        await stack.update(account({ backupIpRanges: ["192.0.2.11/32"] }));
        expect(stack.outputs).toEqual(outputs);
        const addresses = ["192.0.2.10", "192.0.2.11"];
        expect(addresses.map((address) => stack.admits("account", { address }))).toEqual([false, true]);
        await stack.update(account({ clients: { operator: EC } }));
        const names = ["operator", "pipeline"];
        expect(names.map((certificate) => stack.admits("account", { certificate }))).toEqual([true, false]);
        const admitsAt = (at: Date | string) => stack.admits("account", { certificate: "operator" }, { at });
        expect([new Date(), new Date("2200-01-01"), "2200-01-01"].map(admitsAt)).toEqual([
            true,
            false,
            false,
        ]);
        expect(() => admitsAt("next week")).toThrow("not a date");
    });

    it("keeps AccountMfa's secrets from a resource that the program makes its child", async () => {
        const inputs: unknown[] = [];
        const newResource = (resource: pulumi.runtime.MockResourceArgs) => {
            if (resource.name === "logs") inputs.push(resource.inputs);
            return { id: "bucket", state: {} };
        };
        const program = () => {
            const args = {
                authority: EC,
                clients: { operator: EC },
                backupIpRanges: [pulumi.secret("192.0.2.77/32")],
            };
            new Bucket("logs", { parent: new AccountMfa("account", args) });
        };
        await deploy(program, { mocks: { newResource } });
        expect(inputs).toEqual([{}]);
    });

    it("refuses a rename without an alias, and follows one with it", async () => {
        const stack = await deploy(account());
        const { outputs } = stack;
        await expect(stack.update(account({}, "main"))).rejects.toThrow('aliases: [{ name: "account" }]');
        await stack.update(account({}, "main", { aliases: [{ name: "account" }] }));
        expect(stack.outputs).toEqual(outputs);
    });

    it("takes the `allowLockout` that a component's refusal prints", async () => {
        const stack = await deploy(sso(["ada"]));
        const refusal = await stack.update(sso(["grace"])).catch(String);
        await stack.update(sso(["grace"], /allowLockout: "(.+?)"/.exec(refusal ?? "")?.[1]));
        expect(["ada", "grace"].map((subject) => stack.admits("sso", { subject }))).toEqual([false, true]);
    });

    it("calls OUTSCALE from `sourceAddress`", async () => {
        const office = { ipRanges: ["198.51.100.0/24"] };
        const program = account({
            rules: { office },
            protect: [{ client: "operator", sourceIp: "198.51.100.7" }],
        });
        await expect(deploy(program)).rejects.toThrow("would lock out Pulumi itself");
        const stack = await deploy(program, { sourceAddress: "198.51.100.7" });
        expect(stack.admits("account", { certificate: "operator", address: "203.0.113.9" })).toBe(false);
    });

    it("gives each provider its own account, also under the plugin", async () => {
        const program = () => {
            account()();
            account({ backupIpRanges: ["192.0.2.99/32"] }, "second", {
                providers: [new Provider("other")],
            })();
        };
        const stack = await deploy(program, { config: { "portcullis:plugin": "true" } });
        const address = "192.0.2.99";
        expect(["account", "second"].map((name) => stack.admits(name, { address }))).toEqual([false, true]);
    });

    it("writes neither a key file nor a profile", async () => {
        const folder = mkdtempSync(join(tmpdir(), "portcullis-testing-"));
        try {
            const privateKeyFile = {
                path: join(folder, "ca-{generation}.pem"),
                passphraseVariable: "NOT_SET",
            };
            const path = join(folder, "config.json");
            const args = {
                authority: { ...EC, privateKeyFile },
                accessKeys: { ci: { lifetime: "60d" } },
                profiles: { own: { client: "sdk", holder: "operator", accessKey: "ci", path } },
            } as const;
            const stack = await deploy(account(args));
            // The new client's certificate needs the key of the first deployment.
            await stack.update(account({ ...args, clients: { operator: EC, pipeline: EC, ada: EC } }));
            expect(stack.admits("account", { certificate: "ada" })).toBe(true);
            expect(readdirSync(folder)).toEqual([]);
        } finally {
            rmSync(folder, { recursive: true });
        }
    });

    it("takes the configuration as a stack's settings file has it", async () => {
        const program = () => {
            const config = new pulumi.Config();
            new Bucket("logs");
            const values = [
                config.require("user"),
                config.requireBoolean("ssm"),
                config.requireObject("ids"),
            ];
            return { values, isSet: config.get("folder") !== undefined };
        };
        const config = { "shop:user": "ops", ssm: true, ids: ["a"], folder: undefined };
        const { outputs } = await deploy(program, { project: "shop", config });
        expect(outputs).toEqual({ values: ["ops", true, ["a"]], isSet: false });
    });

    it("refuses to delete a protected resource", async () => {
        const stack = await deploy(() => [new Bucket("logs", { protect: true }), new Bucket("other")]);
        await expect(stack.update(() => new Bucket("other"))).rejects.toThrow("logs: It is protected");
    });

    it("refuses two resources that claim the same deployed one", async () => {
        const stack = await deploy(() => new Bucket("a"));
        const program = () => ["b", "c"].map((name) => new Bucket(name, { aliases: [{ name: "a" }] }));
        await expect(stack.update(program)).rejects.toThrow(
            /declared twice, through an alias .+ Remove that alias/,
        );
    });

    it("puts the user's mocks on top of the built-in ones", async () => {
        const program = () => {
            const { arn, domain } = new Bucket("logs");
            return { arn, domain, region: pulumi.runtime.invoke("aws:index/getRegion:getRegion", {}) };
        };
        const { outputs } = await deploy(program, {
            config: { "aws:region": "cn-north-1" },
            mocks: {
                newResource: () => ({ state: { domain: "logs.example.org" } }),
                call: () => ({ id: "own" }),
            },
        });
        expect(outputs).toEqual({
            arn: "arn:aws-cn:s3:::logs",
            domain: "logs.example.org",
            region: { id: "own", name: "cn-north-1", region: "cn-north-1" },
        });
    });

    it.each([
        ["declares nothing", () => undefined, "declared no resources"],
        ["declares a resource twice", () => [new Bucket("a"), new Bucket("a")], "declared twice"],
        ["logs an error", () => pulumi.log.error("No."), "logged an error"],
        [
            "calls an unknown function",
            () => pulumi.runtime.invoke("gcp:index:get", {}),
            "gcp:index:get: No mock",
        ],
    ])("rejects a program that %s", async (_what, program, message) => {
        await expect(deploy(program)).rejects.toThrow(message);
    });
});

describe("admits", () => {
    it("takes a signing key as the table prints it, and a role only by its name", async () => {
        const saml = { metadata: metadataOf([{ certificatePem: (await tlsFiles()).certificate }]) };
        const roles = { admin: { managedPolicies: { all: "arn:aws:iam::aws:policy/AdministratorAccess" } } };
        const stack = await deploy(() => new FederatedCredentials("sso", { saml, roles }));
        const printed = /"key (\w{8})\b/.exec(JSON.stringify(stack.resources))?.[1] ?? "";
        const answers = [printed, "00000000"].map((signingKey) => stack.admits("sso", { signingKey }));
        expect(answers).toEqual([true, false]);
        expect(() => stack.admits("sso", { role: "arn:aws:iam::123456789012:role/admin" })).toThrow(
            "is an ARN",
        );
    });

    it.each<[string, Caller, string | undefined, string]>([
        ["soo", { subject: "ada" }, undefined, 'Use one of: "sso"'],
        ["sso", { subject: "ada" }, "login", "sign-in: "],
        ["sso", { subject: "ada", rolle: "admin" }, undefined, "`rolle`"],
        ["sso", { constructor: "ada" }, undefined, "`constructor`"],
        ["sso", {}, undefined, "no attributes"],
        ["sso", { subject: undefined } as unknown as Caller, undefined, "not a string"],
        ["sso", { caller: "master" }, undefined, "arn:aws:iam::123456789012:role/master"],
        ["sso", { address: "192.0.2" }, undefined, "not an IP address"],
    ])("throws for %s, %j, gate %s", async (component, caller, gate, message) => {
        const stack = await deploy(sso(["ada"]));
        expect(() => stack.admits(component, caller, gate === undefined ? {} : { gate })).toThrow(message);
    });

    it("does not let a caller in by a way that checks nothing of what it presents", async () => {
        const stack = await deploy(account());
        expect(stack.admits("account", { certificate: "mallory" })).toBe(false);
        expect(stack.admits("account", { certificate: "mallory", address: "192.0.2.10" })).toBe(true);
    });
});

describe("createMocks", () => {
    const run = (program: () => unknown, isPreview = false) =>
        withLocalStorage(async () => {
            const mocks = createMocks();
            await pulumi.runtime.setMocks(mocks, "project", "stack", isPreview);
            program();
            return mocks.finish();
        });

    it("finds each resource's component", async () => {
        const deployment = await run(() => [account()(), sso(["ada"])()]);
        expect(deployment.admits("account", { certificate: "operator" })).toBe(true);
        expect(deployment.admits("sso", { subject: "grace" })).toBe(false);
    });

    it("reports and prints a component's own late refusal", async () => {
        const program = () =>
            new FederatedCredentials("sso", {
                saml: { metadata: pulumi.output("<html/>") },
                roles: { a: {} },
            });
        await expect(run(program)).rejects.toThrow("saml.metadata");
        expect(console.error).toHaveBeenCalledWith(expect.stringContaining("saml.metadata"));
    });

    it("resolves outputs, also of resources that are declared later, or rejects with the refusal", () =>
        withLocalStorage(async () => {
            const mocks = createMocks();
            await pulumi.runtime.setMocks(mocks);
            const values = { arn: new Bucket("logs").arn, password: pulumi.secret("word") };
            expect(await mocks.resolve(values)).toEqual({ arn: "arn:aws:s3:::logs", password: "word" });
            const { certificates } = account(FORGETFUL)();
            await expect(mocks.resolve(certificates)).rejects.toThrow("would lock out operator");
            // An uncaught error would fail the run by now.
            await sleep(1100);
        }));

    it("refuses a preview", async () => {
        await expect(run(account(), true)).rejects.toThrow("cannot run a preview");
    });
});
