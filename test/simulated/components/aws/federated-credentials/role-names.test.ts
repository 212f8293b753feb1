/** Tests the names that roles get in IAM, when several stacks of one program share an account. */
import { expect, test } from "@jest/globals";
import { RolePolicyAttachment } from "@pulumi/aws/iam/rolePolicyAttachment";
import * as pulumi from "@pulumi/pulumi";
import { FederatedCredentials, type FederatedCredentialsArgs } from "../../../../../sdk/aws";
import { recordComponentLogs } from "../../../../support/shared/components/logs";
import { deployWatched, useSilentConsole, type WatchedStack } from "../watched-stack";

useSilentConsole();

const declare =
    (change: Partial<FederatedCredentialsArgs> = {}, deploy = {}) =>
    () => {
        const { roles } = new FederatedCredentials("ci", {
            oidc: { issuer: "https://ci.example.org", clientIds: ["aws"] },
            roles: {
                deploy: { subjects: ["ada"], ...deploy },
                plan: { subjects: ["bob"], formerNames: "formerNames" in deploy ? ["plan"] : [] },
            },
            ...change,
        });
        new RolePolicyAttachment("own", {
            role: roles.deploy?.name ?? "",
            policyArn: "arn:aws:iam::aws:policy/ReadOnlyAccess",
        });
    };
const listNames = ({ stack }: WatchedStack) =>
    stack.resources
        .flatMap(({ type, inputs }) => (type.endsWith(":Role") ? String(inputs.name) : []))
        .toSorted();
const STAGING = { roleNamePrefix: "staging-" };

test("a prefix is part of each name, and of the output that an attachment takes", async () => {
    const deployed = await deployWatched(declare(STAGING));
    expect(listNames(deployed)).toEqual(["staging-deploy", "staging-plan"]);
    expect(deployed.stack.resources.find(({ name }) => name === "own")?.inputs.role).toBe("staging-deploy");
    expect(await deployed.update(declare(STAGING))).toEqual([]);
});

test.each([
    ["a key", () => ["deploy"]],
    ["a key in an output", () => pulumi.output(["deploy"])],
    ["a whole name", () => ["staging-deploy"]],
])("`protect` takes %s", async (_case, list) => {
    const withSubjects =
        (...subjects: string[]) =>
        () => {
            declare({ ...STAGING, protect: list() }, { subjects })();
        };
    const deployed = await deployWatched(withSubjects("ada"));
    await deployed.expectRefusal(withSubjects("grace"), "would lock out staging-deploy");
    await deployed.update(withSubjects("ada", "grace"));
});

test("deployed roles keep their names: without a prefix, or beside the new ones", async () => {
    const deployed = await deployWatched(declare());
    await deployed.expectRefusal(
        declare(STAGING),
        /roleNamePrefix: It would replace the deployed role "deploy"/,
    );
    expect(await deployed.update(declare({ roleNamePrefix: "" }))).toEqual([]);
    await deployed.update(declare(STAGING, { formerNames: ["deploy"] }));
    expect(listNames(deployed)).toEqual(["deploy", "plan", "staging-deploy", "staging-plan"]);
    const messages = recordComponentLogs();
    await deployed.update(declare(STAGING));
    expect(messages.join("\n")).toMatch(/- ada: +as role deploy/);
    expect(listNames(deployed)).toEqual(["staging-deploy", "staging-plan"]);
});

test("a name may have 64 characters with its prefix", async () => {
    await expect(deployWatched(declare({ roleNamePrefix: "x".repeat(59) }))).rejects.toThrow("64 characters");
    await deployWatched(declare({ roleNamePrefix: "x".repeat(58) }));
});
