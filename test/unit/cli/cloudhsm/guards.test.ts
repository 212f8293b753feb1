/** Tests what `portcullis propose` refuses to write, and what `portcullis approve` and its agent refuse to sign. */
import { generateKeyPairSync } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, jest, test } from "@jest/globals";
import { signWaitingTokens } from "../../../../cli/cloudhsm/approve/agent";
import { runApprove } from "../../../../cli/cloudhsm/approve/approve";
import {
    loadApproverKey,
    loadSigningContext,
    type ApproveFlags,
} from "../../../../cli/cloudhsm/approve/flags";
import { readAcceptedPolicies, recordPolicy } from "../../../../cli/cloudhsm/approve/record";
import { runPropose } from "../../../../cli/cloudhsm/propose/propose";
import { openExchange } from "../../../../provider/cloudhsm/exchange/exchange";
import { readApprovalFiles } from "../../../../provider/cloudhsm/manifest/approval-files";
import { manifestText, type Manifest } from "../../../../provider/cloudhsm/manifest/manifest";
import { policyDigest } from "../../../../provider/cloudhsm/quorum/policy";
import { spkiToSshPublicKey } from "../../../../workloads/ssh/certificates/kms-authority";
import { approvalData, policyOf, signersIn, tokenText } from "../../../support/cloudhsm/quorum";
import { useEnvironment, useTemporaryFolders } from "../../cleanup";
import {
    APPROVERS,
    buildManifest,
    CLUSTER,
    CREATE_USER,
    DELETE_APPROVER,
    POLICY,
    signManifest,
} from "../../provider/cloudhsm/fake-cluster";
import { mockTerminal } from "../shared/fake-terminal";

const [SIGNER, SECOND, THIRD] = APPROVERS;
const UNANIMOUS = policyOf(APPROVERS, { approvals: { user: 3, quorum: 3 } });
const WITHOUT_SIGNER = policyOf([SECOND, THIRD]);

const createFolder = useTemporaryFolders();
const setVariable = useEnvironment();
let folder: string;
let flags: ApproveFlags;
let manifest: Manifest;
let answer: () => string;
let printed: string;

const locate = (name: string) => join(folder, name);
const read = (name: string) => readFileSync(locate(name), "utf8");
function write(name: string, text: string): string {
    writeFileSync(locate(name), text, { mode: 0o600 });
    return locate(name);
}
const createToken = (requester = "admin1", ageMs = 0) =>
    tokenText(approvalData(requester, new Date(Date.now() - ageMs)));

interface Setup {
    readonly policy?: typeof POLICY;
    readonly accepted?: typeof POLICY;
    readonly manifest?: Partial<Manifest>;
    readonly approvers?: readonly (typeof SIGNER)[];
    readonly token?: () => string;
    readonly answer?: string;
}

async function prepare({
    policy = POLICY,
    approvers = [SIGNER, SECOND],
    token = createToken,
    ...setup
}: Setup = {}): Promise<void> {
    manifest = { ...buildManifest(CREATE_USER, policy), ...setup.manifest };
    flags = {
        policy: write("policy.json", JSON.stringify(policy)),
        key: write("key.pem", SIGNER.privatePem),
        record: locate("record.json"),
    };
    write("manifest.json", manifestText(manifest));
    write("token.json", token());
    for (const approver of approvers)
        write(`manifest.json.${approver.username}.sig`, signManifest(manifest, approver));
    if (setup.accepted) await recordPolicy(locate("record.json"), CLUSTER, setup.accepted, undefined);
    answer = () => setup.answer ?? "yes";
}

async function expectRefusal(run: () => Promise<void>, reason: string): Promise<void> {
    const readFiles = () => readdirSync(folder).map((name) => [name, read(name)]);
    const before = readFiles();
    await expect(run()).rejects.toThrow(reason);
    expect(readFiles()).toEqual(before);
}

async function expectPolicyRecorded(): Promise<void> {
    expect([...(await readAcceptedPolicies(locate("record.json"))).keys()]).toEqual([CLUSTER]);
}

beforeEach(() => {
    folder = createFolder();
    printed = "";
    mockTerminal(createFolder(), () => answer());
    jest.spyOn(process.stderr, "write").mockImplementation((text) => {
        printed += String(text);
        return true;
    });
});
afterEach(() => {
    jest.restoreAllMocks();
});

type Case = [string, Setup, string];
const DECLINED: Case = ["if the answer is not yes", { answer: "no" }, "Nothing was signed"];
const EXPIRED_TOKEN: Case = [
    "an expired token",
    { token: () => createToken("admin1", 3_600_000) },
    "expired",
];
const MANIFEST_CASES: Case[] = [
    DECLINED,
    ["an expired manifest", { manifest: { notAfter: "2020-01-01T00:00:00Z" } }, "manifest expired"],
    [
        "a lock-out",
        { policy: UNANIMOUS, manifest: { operation: DELETE_APPROVER } },
        "nobody could administer",
    ],
    [
        "a requester who may not approve",
        { policy: { ...POLICY, requesterMayApprove: false } },
        "approve their own",
    ],
    ["a changed policy that is not trusted", { accepted: UNANIMOUS }, "not accepted this policy"],
];
const TOKEN_CASES: Case[] = [
    ...MANIFEST_CASES,
    EXPIRED_TOKEN,
    ["too few approvals", { approvers: [SIGNER] }, "1 of the 2 approvals"],
    ["what only others have approved", { approvers: [SECOND, THIRD] }, "has not approved the manifest"],
    ["a token of another user", { token: () => createToken("mallory") }, "mallory"],
];

describe("approving a manifest", () => {
    const approve = (more: ApproveFlags = {}) => runApprove(locate("manifest.json"), { ...flags, ...more });

    test("overwrites no file that has the approval's name", async () => {
        await prepare({ approvers: [], accepted: POLICY });
        write("manifest.json.admin1.sig", "an approval of an earlier manifest");
        await expectRefusal(approve, "is not overwritten");
    });

    test("writes the approval, and records the policy", async () => {
        await prepare({ approvers: [] });
        await approve();
        expect(read("manifest.json.admin1.sig").trim()).toBe(signManifest(manifest, SIGNER));
        await expectPolicyRecorded();
    });

    test.each<Case>([
        ...MANIFEST_CASES,
        ["a key outside the policy", { policy: WITHOUT_SIGNER }, "No approver in the policy"],
        ["a second approval", { approvers: [SIGNER] }, "already approved"],
        ["an approval that is not needed", { approvers: [SECOND, THIRD] }, "--additional"],
    ])("refuses %s", async (_case, setup, reason) => {
        await prepare({ approvers: [], ...setup });
        await expectRefusal(approve, reason);
    });

    test.each<[string, () => ApproveFlags, string]>([
        ["a changed policy with --yes", () => ({ yes: true }), "has changed since"],
        [
            "the digest of another policy",
            () => ({ trustPolicy: policyDigest(UNANIMOUS) }),
            "not accepted this policy",
        ],
        ["an output that exists", () => ({ out: locate("key.pem") }), "is not overwritten"],
        ["two keys", () => ({ sshKey: locate("key.pem") }), "More than one key"],
        ["--username", () => ({ username: "admin2" }), "for tokens only"],
        ["--watch", () => ({ watch: folder, for: 0 }), "cannot be combined"],
    ])("refuses %s", async (_case, more, reason) => {
        await prepare({ approvers: [], accepted: UNANIMOUS });
        await expectRefusal(() => approve(more()), reason);
    });

    test("refuses an SSH key in --key, and an output that cannot be written", async () => {
        await prepare({ approvers: [], accepted: POLICY });
        const key = write("id_ed25519", "-----BEGIN OPENSSH PRIVATE KEY-----\n");
        await expectRefusal(() => approve({ key }), "is an SSH key");
        await expectRefusal(() => approve({ out: locate("key.pem/approval") }), "cannot be written");
    });

    // `npm test` does not require OpenSSH. The integration tests sign with the real ssh-keygen.
    test.each([
        ["the answer was not yes", "no", "exit 1"],
        ["Install OpenSSH", "yes", ""],
        ["(wrong PIN); nothing was signed", "yes", "echo wrong PIN >&2; exit 1"],
        ["The signature would not count", "yes", 'echo other > "$8.sig"'],
    ])("writes no approval by an SSH key: %s", async (reason, typed, script) => {
        await prepare({ approvers: [], accepted: POLICY, answer: typed });
        const programs = createFolder();
        if (script !== "")
            writeFileSync(join(programs, "ssh-keygen"), `#!/bin/sh\n${script}\n`, { mode: 0o700 });
        setVariable("PATH", programs);
        const { key: sshKey = "", ...others } = flags;
        await expectRefusal(() => runApprove(locate("manifest.json"), { ...others, sshKey }), reason);
    });
});

describe("signing a token file", () => {
    const sign = (more: ApproveFlags = {}) =>
        runApprove(locate("token.json"), { ...flags, manifest: locate("manifest.json"), ...more });
    const createRegistration = (username: string) => () => {
        const { approval_data, token } = JSON.parse(createToken(username)) as Record<string, string>;
        return JSON.stringify({ version: "2.0", tokens: [{ approval_data, unsigned: token, signed: "" }] });
    };

    test.each(TOKEN_CASES)("refuses %s", async (_case, setup, reason) => {
        await prepare(setup);
        await expectRefusal(sign, reason);
    });

    test("names a file that is neither a manifest nor a token", async () => {
        const path = write("other.json", "{}");
        await expectRefusal(() => runApprove(path, flags), `${path} is neither a manifest nor`);
    });

    test("refuses an approver's key that the HSMs would not accept, in every mode", async () => {
        const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
        const sshKeys = [spkiToSshPublicKey(publicKey.export({ type: "spki", format: "der" }))];
        const approvers = POLICY.approvers.map((approver, index) =>
            index === 0 ? { ...approver, sshKeys } : approver,
        );
        await prepare({ policy: { ...POLICY, approvers } });
        write("key.pem", privateKey.export({ type: "pkcs8", format: "pem" }));
        const reason = "not your registered key";
        await expectRefusal(sign, reason);
        await expectRefusal(() => runApprove(undefined, { ...flags, watch: folder, for: 0 }), reason);
        for (const token of [
            locate("token.json"),
            write("registration.json", createRegistration("admin1")()),
        ])
            await expectRefusal(() => runApprove(token, { ...flags, username: "admin1" }), reason);
    });

    test("refuses an SSH key, and a missing user name or policy", async () => {
        await prepare();
        await expectRefusal(() => sign({ sshKey: locate("key.pem") }), "do not accept SSH signatures");
        await expectRefusal(() => runApprove(locate("token.json"), flags), "Missing --username");
        await expectRefusal(
            () => runApprove(locate("token.json"), { manifest: locate("manifest.json") }),
            "Missing approval policy",
        );
    });

    test.each<ApproveFlags>([{}, { yes: true }])(
        "signs only one token for a manifest, with %j",
        async (more) => {
            await prepare();
            await sign(more);
            expect(signersIn(read("token.json"), POLICY)).toEqual(["admin1"]);
            await expectPolicyRecorded();
            write("token.json", createToken("admin1", 60_000));
            await expectRefusal(() => sign(more), "Tokens already signed");
        },
    );

    test.each<Case>([
        DECLINED,
        EXPIRED_TOKEN,
        ["another user's registration", { token: createRegistration("mallory") }, "mallory"],
        [
            "a registration if the answer is not yes",
            { token: createRegistration("admin1"), answer: "no" },
            "was not yes",
        ],
    ])("without a manifest, refuses %s", async (_case, setup, reason) => {
        await prepare(setup);
        await expectRefusal(() => runApprove(locate("token.json"), { ...flags, username: "admin1" }), reason);
    });
});

describe("the agent", () => {
    /** Posts the tokens in a new folder, and returns how many signatures one pass adds. */
    async function countSignatures(tokens = [read("token.json")], more: ApproveFlags = {}): Promise<number> {
        const shared = createFolder();
        const exchange = openExchange(shared);
        await exchange.postManifest(manifest, await readApprovalFiles(locate("manifest.json")));
        for (const token of tokens) await exchange.postToken(manifest, token);
        await signWaitingTokens({
            ...(await loadApproverKey(flags, await loadSigningContext(flags))),
            flags: { ...flags, ...more },
            exchange,
            startupPolicyDigest: policyDigest(POLICY),
            signed: new Map(),
            declined: new Set(),
            printOnce: (_key, line) => (printed += line),
        });
        return readdirSync(shared).filter((name) => name.startsWith("signature-")).length;
    }

    test.each(TOKEN_CASES)("refuses %s", async (_case, setup, reason) => {
        await prepare(setup);
        expect(await countSignatures(undefined, setup.answer === undefined ? { unattended: true } : {})).toBe(
            0,
        );
        expect(printed).toContain(reason);
    });

    test("refuses a policy that has changed since it started", async () => {
        await prepare({ policy: policyOf([SIGNER, SECOND]) });
        expect(await countSignatures(undefined, { unattended: true })).toBe(0);
        expect(printed).toContain("since this command was started");
    });

    test("signs neither of two waiting tokens, and only one token for a manifest", async () => {
        await prepare();
        const other = createToken("admin1", 60_000);
        expect(await countSignatures([read("token.json"), other])).toBe(0);
        expect(await countSignatures()).toBe(1);
        await expectPolicyRecorded();
        expect(await countSignatures([other], { unattended: true })).toBe(0);
        expect(printed).toMatch(/2 tokens are waiting.*Tokens already signed/s);
    });

    test("checks again after the question", async () => {
        await prepare();
        answer = () => {
            write("policy.json", JSON.stringify(WITHOUT_SIGNER));
            return "yes";
        };
        expect(await countSignatures()).toBe(0);
        expect(printed).toContain("no longer lists your key");
    });
});

test.each([
    ["a lock-out", "new.json", { deleteUser: "admin3" }, "nobody could administer"],
    ["a file that exists", "manifest.json", { createUser: "dave" }, "is not overwritten"],
    ["two operations", "new.json", { createUser: "dave", deleteUser: "erin" }, "More than one"],
    ["an invalid name", "new.json", { createUser: "two words" }, "Invalid --create-user"],
    ["an invalid cluster", "new.json", { createUser: "dave", cluster: "main" }, "Invalid --cluster"],
])("propose refuses %s", async (_case, file, more, reason) => {
    await prepare({ policy: UNANIMOUS });
    const common = {
        policy: locate("policy.json"),
        ledger: locate("ledger.jsonl"),
        cluster: CLUSTER,
        requester: "admin1",
        for: 3_600_000,
    };
    await expectRefusal(() => runPropose(locate(file), { ...common, role: "admin", ...more }), reason);
});
