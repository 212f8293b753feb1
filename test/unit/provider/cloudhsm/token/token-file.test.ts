/** Token files, held against the example that AWS documents. */
import { describe, expect, test } from "@jest/globals";
import { createHash } from "node:crypto";
import { readApprovalData } from "../../../../../provider/cloudhsm/token/approval-data";
import {
    readTokenFile,
    withRegistrationSignatures,
    withSignatures,
} from "../../../../../provider/cloudhsm/token/token-file";
import { approvalData, tokenText } from "../../../../support/cloudhsm/quorum";

/** From the user guide, "quorum token-sign generate": one record of 80 bytes an HSM. */
const DOCUMENTED = {
    version: "2.0",
    approval_data: [
        "AAEAAwAAABgAAAAAAAAAAJ9eFkfcP3mNzJAlfK+OWbNhZG1pbgAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAABj5vbeAAAAAAAAAAAA",
        "AQADAAAAFQAAAAAAAAAAW/v5Euk83amq1fij0zyvD2FkbWluAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAGPm9t4AAAAAAAAAAAAB",
        "AAMAAAAUAAAAAAAAAABDw2XDwfK4hB8a15Xh1E0nYWRtaW4AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAY+b23gAAAAAAAAAA",
    ].join(""),
    token: "0l2LZkmAHZyAc1hPhyckOoVW33aGrgG77qmDHWQ3CJ8=",
    signatures: [],
};

describe("token files", () => {
    test("reads the documented example: who asked, when, at which HSMs, and its digest", () => {
        const file = readTokenFile(JSON.stringify(DOCUMENTED));
        if (file.kind !== "service") throw new Error("another kind");
        expect(createHash("sha256").update(file.approvalData).digest().equals(file.token)).toBe(true);
        const records = readApprovalData(file.approvalData);
        expect(
            records?.map(({ service, ...record }) => [
                service,
                record.hsm,
                record.username,
                record.createdAt.toISOString(),
            ]),
        ).toEqual([
            [3, 0x18, "admin", "2023-02-11T02:01:02.000Z"],
            [3, 0x15, "admin", "2023-02-11T02:01:02.000Z"],
            [3, 0x14, "admin", "2023-02-11T02:01:02.000Z"],
        ]);
        expect(records?.[1]?.nonce).toBe("5bfbf912e93cdda9aad5f8a3d33caf0f");
    });

    test("keeps what newer versions of the CLI add, and replaces a user's earlier signature alone", () => {
        const data = approvalData("admin", new Date(0));
        const sign = (username: string, text: string) => ({ username, signature: Buffer.from(text) });
        const before = tokenText(data, [sign("Admin2", "old"), sign("admin3", "kept")], {
            service: "user",
            key_reference: "0x0",
        });
        const after = withSignatures(before, [sign("admin2", "new")]);
        expect(JSON.parse(after)).toEqual({
            ...(JSON.parse(before) as object),
            signatures: [
                { username: "admin3", signature: "a2VwdA==" },
                { username: "admin2", role: "admin", signature: "bmV3" },
            ],
        });
        expect(readTokenFile(after)).toMatchObject({ kind: "service", service: "user" });
        // As the user guide has it.
        const plain: unknown = JSON.parse(withSignatures(tokenText(data), [sign("admin2", "new")]));
        expect(plain).toMatchObject({ signatures: [{ username: "admin2", signature: "bmV3" }] });
        expect(JSON.stringify(plain)).not.toMatch("role");
    });

    test("reads a file without version and signatures, and a service's name in any spelling", () => {
        const { approval_data, token } = DOCUMENTED;
        for (const service of [
            "user-management",
            "UserManagement",
            "USER_MANAGEMENT",
            "user\u001b management",
        ]) {
            const text = JSON.stringify({ approval_data, token, service });
            expect(readTokenFile(text)).toMatchObject({ service: "user-management", signatures: [] });
            expect(withSignatures(text, [{ username: "bob", signature: Buffer.from("x") }])).toContain("bob");
        }
    });

    test("reads and signs the form that registers a key", () => {
        const part = { approval_data: "AAAA", unsigned: "AAEC", signed: "" };
        const text = JSON.stringify({ version: "2.0", tokens: [part, part] });
        expect(readTokenFile(text)).toEqual({
            kind: "registration",
            tokens: [0, 1].map(() => ({ approvalData: Buffer.alloc(3), unsigned: Buffer.from([0, 1, 2]) })),
        });
        const signed = withRegistrationSignatures(text, [Buffer.from("one"), Buffer.from("two")]);
        expect(JSON.parse(signed)).toEqual({
            version: "2.0",
            tokens: [
                { ...part, signed: "b25l" },
                { ...part, signed: "dHdv" },
            ],
        });
    });

    test.each([
        ["no JSON", "-----BEGIN PRIVATE KEY----- secret"],
        ["a token in another encoding", JSON.stringify({ ...DOCUMENTED, token: "d25d8b" + "!" })],
        [
            "a name that steers terminals",
            JSON.stringify({ ...DOCUMENTED, signatures: [{ username: "\u001b[2J", signature: "" }] }),
        ],
    ])("refuses %s, and repeats nothing of it", (_what, text) => {
        expect(() => readTokenFile(text)).toThrow(
            /^No token was signed or used: the token file (has an unknown format|is not JSON)\. Check which version of the CloudHSM CLI wrote it\.$/,
        );
    });

    test.each([
        ["a record cut short", (data: Buffer) => data.subarray(0, 239)],
        ["nothing", () => Buffer.alloc(0)],
        [
            "a name with something after its end",
            (data: Buffer) => Buffer.concat([data.subarray(0, 60), Buffer.from("x"), data.subarray(61)]),
        ],
    ])("does not read raw data that is %s", (_what, change) => {
        const data = approvalData("admin", new Date(0));
        expect(readApprovalData(data)).toHaveLength(3);
        expect(readApprovalData(change(data))).toBeUndefined();
    });
});
