/** Answers of the CloudHSM CLI in the forms that AWS's pages show. */
import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { parseResponse, parseQuorumValues, parseUsers } from "../../../../../provider/cloudhsm/cli/responses";

/** As the command reference has it: some lines end without their comma. */
const REFERENCE = `quorum token-sign list
{
  "error_code": 0,
  "data": {
    "tokens": [
      {
        "username": "admin",
        "service": "quorum",
        "approvals-required": 2
        "number-of-approvals": 0
        "token-timeout-seconds": 397
        "cluster-coverage": "full"
      },
      {
        "username": "admin",
        "service": "user"
      }
    ]
  }
}
aws-cloudhsm > `;

describe("an answer", () => {
    it("is read without the line before and the prompt after it", () => {
        const shown = 'user list --x {y}\n{\n  "error_code": 1,\n  "data": "No } here"\n}\naws-cloudhsm > ';
        expect(parseResponse(shown)).toEqual({ error_code: 1, data: "No } here" });
    });

    it("is read where commas are missing", () => {
        expect(parseResponse(REFERENCE)).toEqual({
            error_code: 0,
            data: {
                tokens: [
                    {
                        username: "admin",
                        service: "quorum",
                        "approvals-required": 2,
                        "number-of-approvals": 0,
                        "token-timeout-seconds": 397,
                        "cluster-coverage": "full",
                    },
                    { username: "admin", service: "user" },
                ],
            },
        });
    });

    it("is whatever JSON was printed, with or without its commas at ends of lines", async () => {
        await fc.assert(
            fc.property(fc.jsonValue(), fc.boolean(), (data, hasCommas) => {
                const text = JSON.stringify({ error_code: 0, data }, null, 2);
                const shown = hasCommas ? text : text.replace(/,$/gm, "");
                expect(parseResponse(`x\n${shown}\naws-cloudhsm > `)).toEqual(JSON.parse(text));
            }),
        );
    });

    it.each(["", "error: unrecognized subcommand 'foo'\naws-cloudhsm > ", '{ "error_code": 0, '])(
        "is none in %j",
        (shown) => {
            expect(parseResponse(shown)).toBeUndefined();
        },
    );
});

describe("what an answer holds", () => {
    it("is quorum values, plain or as objects, with or without those of the cluster service", () => {
        expect(parseQuorumValues({ user: 2, quorum: 1 })).toEqual({ user: 2, quorum: 1 });
        const values = { user: { value: 2 }, quorum: { value: 3 }, cluster: 1 };
        expect(parseQuorumValues(values)).toEqual({ user: 2, quorum: 3, cluster: 1 });
        expect(parseQuorumValues({ user: "2", quorum: 1 })).toBeUndefined();
    });

    it("is users", () => {
        const user = { username: "a", role: "admin", mfa: [], "cluster-coverage": "full" };
        const quorum = [{ strategy: "token-sign", status: "enabled" }];
        const users = [
            { ...user, locked: "true", quorum },
            { ...user, locked: "false", quorum: [{ strategy: "token-sign", status: "disabled" }] },
        ];
        const read = { username: "a", role: "admin", clusterCoverage: "full" };
        expect(parseUsers({ users })).toEqual([
            { ...read, isLocked: true, hasQuorumKey: true, hasMfa: false },
            { ...read, isLocked: false, hasQuorumKey: false, hasMfa: false },
        ]);
        expect(parseUsers("no users")).toBeUndefined();
    });

    it("is users whom the HSMs do not agree about, at their worst", () => {
        const shown = `{ "error_code": 0, "data": { "users": [{
            "username": "a", "role": "inconsistent", "locked": inconsistent,
            "mfa": [{ "strategy": "token-sign", "status": "inconsistent" }],
            "quorum": [{ "strategy": "token-sign", "status": "inconsistent" }],
            "cluster-coverage": "inconsistent" }] } }`;
        expect(parseUsers(parseResponse(shown)?.data)).toEqual([
            {
                username: "a",
                role: "inconsistent",
                clusterCoverage: "inconsistent",
                isLocked: true,
                hasQuorumKey: false,
                hasMfa: true,
            },
        ]);
    });

    it("is the worse where a whole list of factors is inconsistent", () => {
        const user = { username: "a", role: "admin", locked: "false", "cluster-coverage": "full" };
        const users = [{ ...user, mfa: "inconsistent", quorum: "inconsistent" }];
        expect(parseUsers({ users })).toMatchObject([{ hasQuorumKey: false, hasMfa: true }]);
    });

    it("is names that steer no terminal, and become nobody else's", () => {
        const user = { role: "admin\u0000", locked: "false", "cluster-coverage": "full\u001b[2J" };
        const names = ["ali\u200bce", "\u001b[2Jalice", "al\u0456ce", "x".repeat(5_000)];
        const read = parseUsers({ users: names.map((username) => ({ ...user, username })) });
        expect(read?.map(({ username }) => username)).toEqual([
            ...["ali?ce", "?[2Jalice", "al?ce", "x".repeat(64)],
        ]);
        expect(read?.[0]).toMatchObject({ role: "admin?", clusterCoverage: "full?[2J" });
    });
});
