/** What VaultBackup refuses of a drill when it is declared, among all other faults at once. */
import { beforeAll, describe, expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { PortcullisError } from "../../../../../../provider/shared/errors";
import { tlsFiles, type TlsFixture } from "../../../../../support/vault/cluster/cluster-arguments";
import {
    backup,
    DRILL,
    refusals,
    SEAL_KEY,
    parseBackup,
} from "../../../../../support/vault/snapshot/backup-arguments";

const SEAL =
    'drill.seal.kmsKeyArn: Not the ARN of a KMS key. Use the full form "arn:aws:kms:eu-west-3:123456789012:key/…", with the key that unseals the cluster, not the one that encrypts the snapshots.';
const TIME = 'drill.timeout: Give a duration from "1m" to "1d", for example "3h".';
const MEMORY = 'drill.memory: Give a whole number of Mi or Gi, at least 512Mi, for example "1Gi".';
const STORAGE = 'drill.storage: Give a whole number of Mi or Gi, at least 1024Mi, for example "8Gi".';
const WAY = "drill.auth.kubernetes: Unknown argument. Remove it, or use one of: jwt, appRole.";
const network = (text: unknown): string =>
    `drill.egressCidrs[0]: Invalid network ${JSON.stringify(text)}. Use the form "10.0.0.0/16", with the network's first address before the slash.`;

let tls: TlsFixture;
beforeAll(async () => {
    tls = await tlsFiles();
});
const drilled = (changes: object, more: object = {}) =>
    backup(tls.authorities, { drill: { ...DRILL, ...changes }, ...more });

describe("a drill", () => {
    test.each<readonly [string, object, string]>([
        [
            "a key by its alias",
            { seal: { kmsKeyArn: "arn:aws:kms:eu-west-3:123456789012:alias/vault" } },
            SEAL,
        ],
        ["a key by its id", { seal: { kmsKeyArn: "11111111-2222-3333-4444-555555555555" } }, SEAL],
        ["every key", { seal: { kmsKeyArn: "arn:aws:kms:eu-west-3:123456789012:key/*" } }, SEAL],
        ["more than a key", { seal: { kmsKeyArn: `${SEAL_KEY}"\n}\nlistener "tcp" {` } }, SEAL],
        ["a token of Kubernetes", { auth: { kubernetes: { role: "drill" } } }, WAY],
        ["two ways", { auth: { ...DRILL.auth, kubernetes: { role: "drill" } } }, WAY],
        [
            "no secret",
            { auth: { appRole: { ...DRILL.auth.appRole, remoteKey: "" } } },
            "drill.auth.appRole.remoteKey: Must not be empty. Give the name of the secret in the store.",
        ],
        [
            "a mount with auth before it",
            { auth: { appRole: { ...DRILL.auth.appRole, mount: "auth/approle" } } },
            'drill.auth.appRole.mount: Invalid path of an auth method. Leave out "v1/", "auth/" and slashes at either end, for example "approle".',
        ],
        [
            "no schedule",
            { schedule: "weekly" },
            'drill.schedule: Invalid schedule "weekly", or one that never runs. Use five fields (minute, hour, day, month and weekday), for example "17 1 * * *". The time zone is UTC.',
        ],
        ["no time", { timeout: "30s" }, TIME],
        ["two days", { timeout: "2d" }, TIME],
        ["words for time", { timeout: "long" }, TIME],
        ["too little memory", { memory: "511Mi" }, MEMORY],
        ["half a gibibyte in tenths", { memory: "0.5Gi" }, MEMORY],
        ["memory in bytes", { memory: "1073741824" }, MEMORY],
        ["memory without a unit", { memory: "1" }, MEMORY],
        ["too little disk", { storage: "1023Mi" }, STORAGE],
        ["disk in other units", { storage: "8G" }, STORAGE],
        ["an address", { egressCidrs: ["10.0.0.7"] }, network("10.0.0.7")],
        ["an address within its network", { egressCidrs: ["10.0.0.7/16"] }, network("10.0.0.7/16")],
        ["a name", { egressCidrs: ["s3.eu-west-3.amazonaws.com"] }, network("s3.eu-west-3.amazonaws.com")],
        [
            "a network that is IPv4 within IPv6",
            { egressCidrs: ["::ffff:10.0.0.0/112"] },
            network("::ffff:10.0.0.0/112"),
        ],
        [
            "no network",
            { egressCidrs: [] },
            "drill.egressCidrs: Must not be empty: the job could not reach any snapshot. Leave it out, or give networks.",
        ],
        [
            "a promise that its own policy breaks",
            { isolated: true },
            'drill.isolated: The drill\'s NetworkPolicy allows HTTPS to every address, so the restored server could still revoke leases at clouds. Set egressCidrs to the networks of the S3, STS and KMS endpoints, or to ["0.0.0.0/0"] if something else restricts the drill to those.',
        ],
    ])("refuses %s", (_, changes, said) => {
        expect(refusals(drilled(changes))).toEqual([said]);
    });

    test("refuses a bucket after which no role can be named, and an age that is always reached or of nothing", () => {
        const bucketName = "b".repeat(59);
        expect(refusals(drilled({}, { bucketName }))).toEqual([
            "bucketName: Too long: the drill's role is named after the bucket, and IAM limits the length of names. Use at most 58 characters.",
        ]);
        expect(refusals(backup(tls.authorities, { bucketName }))).toEqual([]);
        expect(refusals(drilled({}, { alerts: { maxDrillAge: "7d" } }))).toEqual([
            "alerts.maxDrillAge: Up to 171 h can pass between two successful runs, so this limit would cause false alerts. Use a longer time.",
        ]);
        expect(refusals(drilled({}, { alerts: { maxDrillAge: "a week" } }))).toEqual([
            'alerts.maxDrillAge: Invalid duration. Use a value such as "9d".',
        ]);
        expect(refusals(backup(tls.authorities, { alerts: { maxDrillAge: "8d" } }))).toEqual([
            "alerts.maxDrillAge: This argument only applies to drills (test restores). Set drill, or remove this.",
        ]);
    });

    test("says every fault at once, those of the backup among them", () => {
        const said = refusals(
            drilled(
                { image: "Bao", schedule: "", memory: "1", seal: { kmsKeyArn: "" }, isolated: true },
                { bucketName: "V", alerts: { severity: "" } },
            ),
        );
        expect(said.map((one) => one.slice(0, one.indexOf(":")))).toEqual([
            ...["bucketName", "drill.schedule", "drill.memory", "drill.image"],
            ...["drill.seal.kmsKeyArn", "drill.isolated", "alerts.severity"],
        ]);
    });

    test.each<readonly [string, object]>([
        ["the least", {}],
        [
            "the most",
            {
                image: `hashicorp/vault@sha256:${"0".repeat(64)}`,
                seal: { kmsKeyArn: "arn:aws-cn:kms:cn-north-1:123456789012:key/mrk-0123456789abcdef" },
                schedule: "0 3 1 * *",
                timeout: "1d",
                memory: "512Mi",
                storage: "999999Gi",
                egressCidrs: ["0.0.0.0/0", "::/0", "10.0.0.7/32", "2001:db8::/32"],
                isolated: true,
            },
        ],
    ])("takes %s", (_, changes) => {
        expect(refusals(drilled(changes, { bucketName: "b".repeat(58) }))).toEqual([]);
    });
});

test("what is always plain is refused at once, though the seal's key is not known yet", () => {
    const key = pulumi.output(new Promise<string>(() => undefined));
    const args = (changes: object) => ({
        ...backup(tls.authorities),
        drill: { ...DRILL, seal: { kmsKeyArn: key }, ...changes },
    });
    expect(() => {
        parseBackup("backup", args({}), new Date());
    }).not.toThrow();
    expect(() => {
        parseBackup("backup", { ...args({ timeout: "1s" }), bucketName: "V" }, new Date());
    }).toThrow(PortcullisError);
    expect(() => {
        parseBackup("backup", { ...args({ timeout: "1s" }), bucketName: "V" }, new Date());
    }).toThrow(/- bucketName: [^]*- drill\.timeout: /);
});
