/** Tests the changes to deployed SSH components that would delete keys which are still in use. */
import { describe, expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import {
    SshCertificates,
    SshKeyRotation,
    type SshCertificatesArgs,
    type SshKeyRotationArgs,
} from "../../../../sdk/aws";
import { deploy } from "../../../../sdk/testing";
import { SETTINGS_VARIABLE } from "../../../../workloads/ssh/certificates/settings";
import { deployWatched, useSilentConsole } from "../aws/watched-stack";

useSilentConsole();

const vpc = { subnetIds: ["subnet-0a"], securityGroupIds: ["sg-0a"] };
const buildInvalidVpc = () => ({ ...vpc, subnetIds: [pulumi.output("vpc-0a")] });

describe("SshCertificates", () => {
    const declare =
        (
            change: Partial<SshCertificatesArgs> = {},
            name = "ssh",
            opts: pulumi.ComponentResourceOptions = {},
        ) =>
        () => {
            const args = {
                authorities: ["2026"],
                principals: ["ec2-user"],
                callers: { ci: "ci" },
                vpc,
                ...change,
            };
            new SshCertificates(name, args, opts);
        };

    test.each(["with space", "n".repeat(33)])(
        "refuses the name %s, which AWS would not take",
        async (name) => {
            await expect(deploy(declare({}, name))).rejects.toThrow("named after the component");
        },
    );

    test("refuses to move its authorities out of KMS, and an invalid ID in an output", async () => {
        const stack = await deployWatched(declare());
        await stack.expectRefusal(declare({ vault: {} }), "CAs are in KMS");
        await stack.expectRefusal(() => {
            declare({ vpc: buildInvalidVpc() })();
        }, "subnetIds");
    });

    test("refuses to move its authorities within Vault, also by a new name", async () => {
        const stack = await deployWatched(declare({ vault: {} }));
        await stack.expectRefusal(declare({ vault: { mounts: "other" } }), "their keys cannot move");
        await expect(
            stack.update(declare({ vault: {} }, "renamed", { aliases: [{ name: "ssh" }] })),
        ).rejects.toThrow(/vault\.mounts: .*was called "ssh"/);
    });

    test("has the workers verified again, for the new user, if the first principal changes", async () => {
        const stack = await deployWatched(declare());
        const changed = await stack.update(declare({ principals: ["admin", "ec2-user"] }));
        expect(changed).toContainEqual(expect.stringMatching(/^ssh-verified/));
        const trust = stack.stack.resources.find(({ name }) => name === "ssh-trust-function");
        expect(trust?.inputs.environment).toMatchObject({
            variables: { [SETTINGS_VARIABLE]: expect.stringContaining('"user":"admin"') },
        });
    });

    test("changes the signer only after the workers are verified, and keeps deleted keys recoverable", async () => {
        const children: pulumi.ResourceTransformationArgs[] = [];
        await deploy(declare({}, "ssh", { transformations: [(child) => void children.push(child)] }));
        const find = (prefix: string) => children.find(({ name }) => name.startsWith(`ssh-${prefix}`));
        const listDependencies = async (prefix: string) => {
            const dependencies = await Promise.all<unknown>(
                [find(prefix)?.opts.dependsOn].flat().map((each) => Promise.resolve(each)),
            );
            return children
                .filter(({ resource }) => dependencies.includes(resource))
                .map(({ name }) => name)
                .sort()
                .join();
        };
        expect(await listDependencies("settled")).toMatch(/ssh-trust-policy.*ssh-workers-policy/);
        expect(await listDependencies("verified")).toMatch("ssh-settled");
        expect(await listDependencies("signer-function")).toMatch(/ssh-signer-policy.*ssh-verified/);
        expect(find("settled")?.props.lifecycleScope).toBe("CRUD");
        expect(find("authority-2026")?.props.deletionWindowInDays).toBe(30);
    });
});

describe("SshKeyRotation", () => {
    const declare =
        (change: Partial<SshKeyRotationArgs> = {}) =>
        () => {
            new SshKeyRotation("ssh", { user: "ec2-user", readers: { ci: "ci" }, vpc, ...change });
        };

    test("refuses key options that have expired, and an invalid ID in an output", async () => {
        const stack = await deployWatched(declare());
        await stack.expectRefusal(declare({ keyOptions: 'expiry-time="20200101"' }), "keyOptions");
        await stack.expectRefusal(() => {
            declare({ vpc: buildInvalidVpc() })();
        }, "subnetIds");
    });

    test("keeps its own KMS key readable when another is given, because it encrypts the current SSH key", async () => {
        const stack = await deploy(declare());
        await stack.update(
            declare({
                kmsKeyArn: "arn:aws:kms:eu-west-3:123456789012:key/11111111-2222-3333-4444-555555555555",
            }),
        );
        const read = (suffix: string) =>
            stack.resources.find(({ name }) => name === `ssh-${suffix}`)?.outputs;
        expect(read("key")).toMatchObject({ deletionWindowInDays: 30 });
        expect(read("secret")).toMatchObject({ recoveryWindowInDays: 30 });
        for (const policy of ["function-policy", "reader-ci"])
            expect(read(policy)?.policy).toContain(read("key")?.arn);
    });
});
