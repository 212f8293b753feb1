/** The arguments of SshCertificates: what they come to, what is refused at preview, and who may sign. */
import { expect, test } from "@jest/globals";
import type { SshCertificatesArgs } from "../../../../../components/ssh/ssh-certificates/args";
import { findExtensionWarnings } from "../../../../../components/ssh/ssh-certificates/extension-warnings";
import { resolveCertificatesConfig } from "../../../../../components/ssh/ssh-certificates/config";
import {
    buildAuthorityKeyPolicy,
    buildCallerPolicy,
} from "../../../../../components/ssh/ssh-certificates/policies";
import { parseArgs } from "../../../../../components/shared/arguments/parse-args";
import { createCertificatesSchema } from "../../../../../components/ssh/ssh-certificates/schema";
import { resolvePlanned } from "../../../../../components/shared/arguments/planned-values";
import { refusalsOf } from "../../../../support/shared/refusals";

const LEAST = {
    authorities: ["2026"],
    principals: ["ec2-user"],
    vpc: { subnetIds: ["subnet-1"], securityGroupIds: ["sg-1"] },
} satisfies SshCertificatesArgs;

function resolveConfig(args: SshCertificatesArgs) {
    const name = "cluster";
    const parsed = parseArgs(
        { kind: "SshCertificates", name, guard: (work) => Promise.resolve(work()) },
        args,
        createCertificatesSchema(name),
    );
    return resolveCertificatesConfig(name, parsed);
}

test("has secure defaults", async () => {
    expect((await resolvePlanned(resolveConfig(LEAST))).all).toEqual({
        authorities: ["2026"],
        rules: {
            principals: ["ec2-user"],
            validitySeconds: 300,
            extensions: ["permit-pty"],
            sourceAddresses: [],
        },
        address: "private",
        maxAbsent: "10%",
        user: "ec2-user",
        mounts: undefined,
        reconcileSeconds: 900,
        logRetentionDays: 365,
    });
});

test.each<[string, object, RegExp[]]>([
    [
        "nothing",
        { authorities: undefined, principals: undefined },
        [/^authorities: It is missing/, /^principals: /],
    ],
    ["three authorities", { authorities: ["1", "2", "3"] }, [/^authorities: At most two/]],
    ["one authority twice", { authorities: ["1", "1"] }, [/^authorities: At most two/]],
    ["an authority's odd name", { authorities: ["a b"] }, [/^authorities\[0\]: Invalid CA name/]],
    ["a principal for all", { principals: ["*"] }, [/^principals\[0\]: Invalid value/]],
    [
        "a first principal that the workers' script refuses",
        { principals: ["a@b", "c@d"] },
        [/^principals\[0\]: The first/],
    ],
    [
        "a day, and another command",
        { validity: "1d", extensions: ["pty"] },
        [/^validity: /, /^extensions\[0\]: /],
    ],
    ["a name for a network", { sourceAddresses: ["office"] }, [/^sourceAddresses\[0\]: /]],
    ["a network that sshd cannot read", { sourceAddresses: ["10.0.0.0/33"] }, [/^sourceAddresses\[0\]: /]],
    ["a command of two lines", { command: "backup\nsh" }, [/^command: .*Use one line/]],
    ["an empty command", { command: " " }, [/^command: /]],
    ["days that CloudWatch does not take", { logRetentionDays: 100 }, [/^logRetentionDays: .*90, 120/]],
    ["no way to the workers", { vpc: undefined }, [/^vpc: Private addresses/]],
    ["a mount between slashes", { vault: { mounts: "/ssh/" } }, [/^vault\.mounts: /]],
    [
        "wrong IDs and an ARN for a role name",
        { vpc: { subnetIds: ["sg-1"], securityGroupIds: [] }, callers: { master: "arn:aws:iam::1:role/m" } },
        [/^vpc\.subnetIds\[0\]: /, /^callers\["master"\]: Not a role name/, /^vpc: .*needs both/],
    ],
    [
        "more settings than Lambda takes",
        {
            command: "é".repeat(1_000),
            principals: Array.from({ length: 32 }, (_none, index) => `u${index}`.padEnd(32, "x")),
            sourceAddresses: Array.from({ length: 32 }, (_none, index) => `2001:db8:1:2:3:4:5:${index}`),
        },
        [/^principals: .*4 KB/],
    ],
    ["nobody who trusts it", { maxAbsent: "100%" }, [/^maxAbsent: /]],
])("refuses %s", (_title, changes, reasons) => {
    // Programs without types may give anything.
    const args = { ...LEAST, ...changes } as SshCertificatesArgs;
    expect(refusalsOf(() => resolveConfig(args))).toEqual(reasons.map((each) => expect.stringMatching(each)));
});

test("keeps logs for ever where that is asked for", () => {
    expect(resolveConfig({ ...LEAST, logRetentionDays: 0 }).logRetentionDays).toBe(0);
});

test("gives sshd networks as it takes them: with other bits, it would refuse every certificate", async () => {
    const sourceAddresses = ["10.1.2.3/8", "192.0.2.1", "2001:db8::7/32"];
    const { rules } = resolveConfig({ ...LEAST, sourceAddresses });
    expect((await resolvePlanned(rules.sourceAddresses)).all).toEqual([
        ...["10.0.0.0/8", "192.0.2.1", "2001:db8::/32"],
    ]);
});

test("names extensions that sshd would leave out without a word", () => {
    expect(findExtensionWarnings(["permit-pty", "permit-x11-forwarding", "permit-all"])).toEqual([
        expect.stringMatching(/"permit-x11-forwarding".* Did you mean permit-X11-forwarding\?$/),
        expect.stringMatching(/"permit-all".* Known extensions: permit-pty, /),
    ]);
});

test("needs no way to the workers where Vault signs", () => {
    expect(resolveConfig({ authorities: ["2026"], principals: ["ec2-user"], vault: {} }).mounts).toBe(
        "ssh-cluster",
    );
});

test("lets the functions sign, and callers only ask", () => {
    const place = {
        partition: "aws",
        account: "123456789012",
        region: "eu-west-3",
    };
    const signers = ["arn:aws:iam::123456789012:role/signer"];
    const signing = buildAuthorityKeyPolicy(place, signers).Statement.filter(({ Action }) =>
        Action.includes("kms:Sign"),
    );
    expect(signing.map(({ Condition }) => Condition)).toEqual([
        { ArnEquals: { "aws:PrincipalArn": signers } },
    ]);
    const allowed = buildCallerPolicy({ signerArn: "arn:signer", tableArn: "arn:table" }).Statement;
    expect(allowed.map(({ Action, Resource }) => [Action, Resource])).toEqual([
        [["lambda:InvokeFunction"], ["arn:signer"]],
        [["dynamodb:Scan"], ["arn:table"]],
        [["ec2:DescribeInstances"], ["*"]],
    ]);
});
