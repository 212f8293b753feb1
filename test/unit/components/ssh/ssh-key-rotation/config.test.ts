/** The arguments of SshKeyRotation: what they come to, and what is refused at preview, with the remedy. */
import { describe, expect, test } from "@jest/globals";
import type { SshKeyRotationArgs } from "../../../../../components/ssh/ssh-key-rotation/args";
import { resolveRotationConfig } from "../../../../../components/ssh/ssh-key-rotation/config";
import { rotationSettingsSchema } from "../../../../../workloads/ssh/rotation/settings";
import { parseArgs } from "../../../../../components/shared/arguments/parse-args";
import { createRotationSchema } from "../../../../../components/ssh/ssh-key-rotation/schema";
import { refusalsOf } from "../../../../support/shared/refusals";
import { LEAST } from "./fixture";

const parse = (name: string, args: SshKeyRotationArgs) =>
    parseArgs(
        { kind: "SshKeyRotation", name, guard: (work) => Promise.resolve(work()) },
        args,
        createRotationSchema(name, args),
    );
const resolveConfig = (args: SshKeyRotationArgs) => resolveRotationConfig(parse("cluster", args));
const findInputFaults = (known: Partial<SshKeyRotationArgs>) =>
    refusalsOf(() => parse("cluster", { ...LEAST, ...known }));

test("comes to settings that the function takes, with secure defaults", () => {
    const plan = resolveConfig(LEAST);
    expect(plan).toEqual({
        user: "ec2-user",
        schedule: "rate(30 days)",
        vpc: LEAST.vpc,
        readers: {},
        rotateImmediately: true,
        overlapSeconds: 86_400,
        maxAbsent: "10%",
        keyType: "ed25519",
        keyOptions: "restrict,pty",
        address: "private",
        assumeReachable: [],
        reconcileSeconds: 900,
        logRetentionDays: 365,
    });
    const { overlapSeconds, maxAbsent, keyType, address } = plan;
    const settings = { secretArn: "arn:x", table: "t", document: "d", tag: { key: "k", value: "v" } };
    const whole = { ...settings, overlapSeconds, maxAbsent, keyType, address };
    expect(rotationSettingsSchema.parse(whole)).toEqual(whole);
});

test("keeps no key longer than until the next one, unless told to", () => {
    expect(resolveConfig({ ...LEAST, schedule: "rate(4 hours)" }).overlapSeconds).toBe(4 * 3_600);
    expect(resolveConfig({ ...LEAST, overlap: "7d", maxAbsent: 2 })).toMatchObject({
        overlapSeconds: 7 * 86_400,
        maxAbsent: "2",
    });
});

describe("refused, all faults at once", () => {
    const role = "arn:aws:iam::123456789012:role/master";

    test.each<[string, object, RegExp[]]>([
        [
            "a user's name",
            { user: "x; rm -rf /" },
            [/^user: Invalid user for rotated SSH keys.*Set it to a user name/],
        ],
        [
            "a tag of no value",
            { workerTag: { key: "Worker", value: "" } },
            [/^workerTag\.value: Invalid tag value/],
        ],
        [
            "a tag of AWS's own",
            { workerTag: { key: "aws:x", value: "y" } },
            [/^workerTag\.key: Invalid tag key/],
        ],
        ["a tag that is half", { workerTag: { key: "Worker" } }, [/^workerTag\.value: It is missing/]],
        ["half a VPC", { vpc: { subnetIds: ["subnet-1"] } }, [/^vpc\.securityGroupIds: .* needs both/]],
        [
            "a VPC of nothing",
            { vpc: { subnetIds: [], securityGroupIds: ["sg-1"] } },
            [/^vpc: In a VPC, the function needs both/],
        ],
        [
            "private addresses from outside",
            { vpc: undefined },
            [/^vpc: Private addresses .* address: "public"/],
        ],
        [
            "a schedule of Kubernetes",
            { schedule: "0 3 1 * *" },
            [/^schedule: Invalid schedule for Secrets Manager/],
        ],
        [
            "every three hours, with keys that stay longer",
            { schedule: "rate(3 hours)", overlap: "1d" },
            [
                /^schedule: .*are 3 h apart\. Leave at least 4 hours/,
                /^overlap: Keys would pile up .* comes after 3 h/,
            ],
        ],
        [
            "a window into the next day, and no overlap",
            { schedule: "cron(0 22 1 * ? *)", window: "3h", overlap: "1m" },
            [/^overlap: Clients that have just read/, /^window: .*at most "2h"/],
        ],
        ["a window in minutes", { window: "90m" }, [/^window: /]],
        ["seconds between passes", { reconcileEvery: "330s" }, [/^reconcileEvery: Use whole minutes/]],
        ["nobody who has the key", { maxAbsent: "100%" }, [/^maxAbsent: At least one worker/]],
        ["half a worker", { maxAbsent: 0.5 }, [/^maxAbsent: /]],
        ["another kind of key", { keyType: "dsa", address: "ipv6" }, [/^keyType: /, /^address: /]],
        ["options in two lines", { keyOptions: "pty\nssh-rsa AAAA" }, [/^keyOptions: /]],
        [
            "an odd retention",
            { logRetentionDays: 100 },
            [/^logRetentionDays: CloudWatch only allows certain/],
        ],
        ["alarms for nobody", { alarms: {} }, [/^alarms\.topicArn: .* Nobody would be notified/]],
        [
            "readers by their names alone",
            { readers: { "a/b": "x" } },
            [/^readers\["a\/b"\]: Policies are named after/],
        ],
    ])("%s", (_title, changes, reasons) => {
        // Programs without types may give anything.
        const args = { ...LEAST, ...changes } as SshKeyRotationArgs;
        expect(
            refusalsOf(() => {
                parse("cluster", args);
            }),
        ).toEqual(reasons.map((reason) => expect.stringMatching(reason)));
    });

    test("no arguments, and a name that AWS would not take", () => {
        const check = (name: string, args: unknown) =>
            refusalsOf(() => {
                parse(name, args as SshKeyRotationArgs);
            });
        expect(check("cluster", {})).toEqual([
            expect.stringMatching(/^user: It is missing. Set it to the user/),
            expect.stringMatching(/^vpc: Private addresses/),
        ]);
        expect(check("my cluster", LEAST)).toEqual([expect.stringMatching(/^name: AWS resources are named/)]);
    });

    test("ARNs for names, and names for ARNs, as soon as they are known", () => {
        const { vpc } = LEAST;
        const found = findInputFaults({
            vpc: { ...vpc, subnetIds: ["sg-1"], securityGroupIds: ["subnet-1"] },
            readers: { master: role, other: "worker" },
            kmsKeyArn: "alias/ssh",
            alarms: { topicArn: "ops", trailLogGroup: "arn:aws:logs:eu-west-3:1:log-group:trail" },
        });
        expect(found).toEqual([
            expect.stringMatching(/^vpc\.subnetIds\[0\]: /),
            expect.stringMatching(/^vpc\.securityGroupIds\[0\]: /),
            expect.stringMatching(/^readers\["master"\]: Not a role name/),
            expect.stringMatching(/^kmsKeyArn: /),
            expect.stringMatching(/^alarms\.topicArn: /),
            expect.stringMatching(/^alarms\.trailLogGroup: /),
        ]);
        expect(findInputFaults({ vpc, readers: { master: "master" } })).toEqual([]);
    });

    test("more readers than one pattern can leave out", () => {
        const alarms = { topicArn: "arn:aws:sns:eu-west-3:123456789012:ops", trailLogGroup: "trail" };
        const readers = (count: number) =>
            Object.fromEntries(Array.from({ length: count }, (_, index) => [`r${index}`, "r".repeat(64)]));
        expect(findInputFaults({ alarms, readers: readers(7) })).toEqual([]);
        expect(findInputFaults({ alarms, readers: readers(8) })).toEqual([
            expect.stringMatching(/^alarms\.trailLogGroup: .*Use fewer readers/),
        ]);
        expect(findInputFaults({ readers: readers(8) })).toEqual([]);
    });
});
