/** A secret that the plugin must pass to a gate as a plain value is in no table, warning or refusal. */
import { expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { resolveArgs } from "../../../../../sdk/plugin/arguments";
import { constructComponent } from "../../../../../sdk/plugin/construct";
import { readGeneratedSchema } from "../../../../../sdk/plugin/schema";
import { classOf } from "../../../../unit/components/shared/declare";
import {
    BASE_ARGS,
    findToken,
    MAIN,
    tryPullRequest,
    useGates,
    withDeployRole,
    type Kind,
} from "../../../../unit/components/shared/gates/programs";
import { warnNow } from "../../../../../components/shared/pulumi/warn";

useGates();

const schema = readGeneratedSchema();
const hush = pulumi.secret("hush");
const subject = pulumi.secret("repo:hush/*");
const subjects = (...all: unknown[]) => withDeployRole({ subjects: all });

async function construct(kind: Kind, changes: object, warning?: string) {
    const args = await resolveArgs(schema, `portcullis:index:${kind}`, "gate", {
        ...BASE_ARGS[kind](),
        ...changes,
    });
    return () => {
        const { component } = constructComponent(classOf(kind), "gate", args, {});
        if (warning !== undefined) warnNow(warning, component);
    };
}

test.each<[string, Kind, object, object, string]>([
    ["an added subject", "FederatedCredentials", {}, subjects(MAIN, subject), "+ [secret]"],
    ["a removed subject", "FederatedCredentials", subjects(MAIN, subject, "repo:eve/*"), {}, "- repo:eve"],
    ["a replaced subject", "FederatedCredentials", subjects(subject), {}, "would lock out"],
    [
        "a protected subject",
        "FederatedCredentials",
        { ...subjects(MAIN, subject), protect: [subject] },
        {},
        "- [secret]",
    ],
    ["a misspelt item of `protect`", "FederatedCredentials", {}, { protect: [hush] }, "[secret]"],
    [
        "an invalid value",
        "FederatedCredentials",
        {},
        { oidc: undefined, saml: { name: hush, metadata: "", adoptArn: "arn" } },
        "[secret]",
    ],
    [
        "a range within a text",
        "SshKeyRotation",
        { keyOptions: pulumi.secret('from="10.0.4.0/24"') },
        {},
        "gains",
    ],
    [
        "a range in another form",
        "SshCertificates",
        { sourceAddresses: pulumi.secret(["2001:DB8:0:0::/80"]) },
        { sourceAddresses: ["192.0.2.0/24"] },
        "- [secret]",
    ],
    [
        "a pattern within a text",
        "SshKeyRotation",
        { keyOptions: pulumi.secret('from="10.0.4.0/24,*.hush.org"') },
        { keyOptions: 'from="10.0.0.0/8"' },
        "- [secret]",
    ],
    ["a replaced user", "SshKeyRotation", { user: hush }, {}, "would lock out"],
    ["a forced command", "SshCertificates", { command: hush }, { command: "/bin/b" }, "`command`: changes"],
    [
        "a swapped break-glass role",
        "FederatedCredentials",
        { guard: { breakGlass: [pulumi.secret("arn:aws:iam::123456789012:role/hush")] } },
        { guard: { breakGlass: ["arn:aws:iam::123456789012:role/other"] } },
        "would lock out",
    ],
    [
        "an open subject",
        "FederatedCredentials",
        {},
        subjects(MAIN, pulumi.secret("repo:hush*")),
        "would let strangers in",
    ],
])(
    "%s",
    async (_title, kind, before, after, expected) => {
        const { text } = await tryPullRequest(await construct(kind, before), await construct(kind, after));
        expect(text).toContain(expected);
        expect(text).not.toMatch(/hush|10\.0\.4\.0|2001:/);
    },
    60_000,
);

test("any other warning", async () => {
    const program = await construct(
        "FederatedCredentials",
        { roles: { deploy: { subjects: [MAIN], description: hush } } },
        "It quotes hush.",
    );
    expect((await tryPullRequest(program)).text).toBe("It quotes [secret].");
});

test("the value that confirms a secret open subject works", async () => {
    const open = subjects(MAIN, pulumi.secret("repo:hush*"));
    const allowLockout = findToken(
        await tryPullRequest(
            await construct("FederatedCredentials", {}),
            await construct("FederatedCredentials", open),
        ),
    );
    const { verdict } = await tryPullRequest(
        await construct("FederatedCredentials", {}),
        await construct("FederatedCredentials", { ...open, allowLockout }),
    );
    expect(verdict).toBe("warned");
});
