/** Sessions of the CloudHSM CLI as the provider opens them, at the emulated CLI: approvals, refusals, and endings. */
import assert from "node:assert/strict";
import { createHash, generateKeyPairSync, sign } from "node:crypto";
import { updateCluster } from "../../../emulators/cloudhsm/store";
import { afterEach, before, beforeEach, describe, it } from "mocha";
import { readApprovalData } from "../../../provider/cloudhsm/token/approval-data";
import { signDigest } from "../../../provider/cloudhsm/quorum/approver-key";
import { openSession } from "../../../provider/cloudhsm/cli/session";
import type { HsmOperation } from "../../../provider/cloudhsm/operation/operation";
import type { HsmSession } from "../../../provider/cloudhsm/session";
import { readTokenFile } from "../../../provider/cloudhsm/token/token-file";
import { PortcullisError, type ErrorCode } from "../../../provider/shared/errors";
import {
    hsmCluster,
    hsmGround,
    PASSWORD,
    signedFile,
    type Approver,
    type HsmCluster,
} from "../../support/cloudhsm/hsm-cluster";
import { foundOrSkip } from "../../support/shared/skip";

const INVALID_PAIR = "Invalid username-signature pair for quorum authorization";

/** A refusal, and that it names no password. */
function refusal(code: ErrorCode, text: string) {
    return (error: unknown): boolean => {
        assert(error instanceof PortcullisError, String(error));
        assert.deepEqual([error.code, error.problem.includes(text)], [code, true], error.message);
        assert(!error.message.includes(PASSWORD));
        return true;
    };
}

function creating(username: string): HsmOperation {
    return { action: "createUser", username, role: "crypto-user" };
}

describe("a session of the CloudHSM CLI", () => {
    let cluster: HsmCluster;
    before(function () {
        foundOrSkip(this, hsmGround);
    });
    beforeEach(() => {
        cluster = hsmCluster({ admins: ["admin", "alice", "bob"], quorum: { user: 2, quorum: 2 } });
    });
    afterEach(() => {
        cluster.remove();
    });

    function open(username = "admin", command = cluster.command): Promise<HsmSession> {
        const login = { username, role: "admin", password: PASSWORD } as const;
        return openSession({
            command: [command],
            clusterId: "cluster-likphkxygsn",
            login,
            timeoutMs: 20_000,
        });
    }

    async function within(work: (session: HsmSession) => Promise<void>, username?: string): Promise<void> {
        const session = await open(username);
        try {
            await work(session);
        } finally {
            await session.close();
        }
    }

    async function names(session: HsmSession): Promise<readonly string[]> {
        return (await session.users()).map(({ username }) => username);
    }

    function approvers(): Record<"admin" | "alice" | "bob", Approver> {
        const { admin, alice, bob } = cluster.approvers;
        assert(admin !== undefined && alice !== undefined && bob !== undefined);
        return { admin, alice, bob };
    }

    /** A new token for users, signed by alice and bob. */
    async function approved(session: HsmSession): Promise<string> {
        const { alice, bob } = approvers();
        return signedFile(await session.generateToken("user"), { alice, bob });
    }

    /** The token file with signatures as given, in place of good ones. */
    function withSignatures(file: string, signatures: readonly object[]): string {
        return JSON.stringify({ ...(JSON.parse(file) as object), signatures });
    }

    for (const dialect of ["guide", "reference"] as const)
        it(`creates and deletes a user, and changes a quorum value, where answers read as in the ${dialect}`, async () => {
            cluster.change({ dialect });
            const { admin, alice, bob } = approvers();
            await within(async (session) => {
                assert.deepEqual(await session.quorumValues(), { user: 2, quorum: 2, cluster: 1 });
                assert.equal(await session.countHsms(), 3);
                updateCluster(cluster.folder, (state) => {
                    state.tokenSeconds = 900;
                });
                assert.equal(await session.tokenLifetimeMs(), 900_000);
                const run = async (operation: HsmOperation, service: "user" | "quorum"): Promise<void> => {
                    const approval = signedFile(await session.generateToken(service), { alice, bob });
                    await session.run(operation, { approval, password: PASSWORD });
                };
                await run(creating("carol"), "user");
                assert.deepEqual((await session.users()).at(-1), {
                    username: "carol",
                    role: "crypto-user",
                    isLocked: false,
                    hasQuorumKey: false,
                    hasMfa: false,
                    clusterCoverage: "full",
                });
                await run({ action: "changePassword", username: "carol", role: "crypto-user" }, "user");
                await run({ action: "deleteUser", username: "carol", role: "crypto-user" }, "user");
                assert.deepEqual(await names(session), ["admin", "app_user", "alice", "bob"]);
                for (const value of [3, 2]) {
                    const signers: Readonly<Record<string, Approver>> =
                        value === 3 ? { alice, bob } : { admin, alice, bob };
                    const approval = signedFile(await session.generateToken("quorum"), signers);
                    await session.run({ action: "setQuorumValue", service: "quorum", value }, { approval });
                    assert.equal((await session.quorumValues()).quorum, value);
                }
            });
        });

    it("registers the key of whoever is logged in, and has nothing signed but the HSMs' digest", async () => {
        cluster.change({ dialect: "reference" });
        const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2_048 });
        const pem = publicKey.export({ type: "spki", format: "pem" });
        await within(async (session) => {
            const wrong = session.registerKey(pem, () => Promise.resolve(Buffer.alloc(256, 1)));
            await assert.rejects(wrong, refusal("ServiceError", "InvalidQuorumSignature"));
            await session.registerKey(pem, (digest) => Promise.resolve(signDigest(privateKey, digest)));
            const bob = { publicKey: pem, privateKey, keyFile: "" };
            const { alice } = approvers();
            const approval = signedFile(await session.generateToken("user"), { alice, bob });
            await session.run(creating("dave"), { approval, password: PASSWORD });
        }, "bob");
    });

    it("does not know whether a command ran over which the CLI was killed, and says so", async () => {
        for (const when of ["before", "after"] as const) {
            cluster.change({ crash: { command: "user create", when } });
            await within(async (session) => {
                const approval = await approved(session);
                await assert.rejects(
                    session.run(creating(when), { approval, password: PASSWORD }),
                    refusal("Unreachable", "not known whether the CLI ran"),
                );
            });
        }
        await within(async (session) => {
            assert.deepEqual((await names(session)).slice(4), ["after"]);
        });
    });

    it("is refused approvals that do not hold, each by the HSMs' own text, and the token stays good", async () => {
        await within(async (session) => {
            const file = await session.generateToken("user");
            const { approval_data, token } = JSON.parse(file) as Record<"approval_data" | "token", string>;
            const data = Buffer.from(approval_data, "base64");
            const signature = (name: "alice" | "bob", of = data): string =>
                sign("sha256", of, approvers()[name].privateKey).toString("base64");
            const alice = { username: "alice", signature: signature("alice") };
            const digest = Buffer.from(token, "base64");
            const short = data.subarray(0, 160);
            const shortToken = createHash("sha256").update(short).digest("base64");
            const faulty: readonly (readonly [what: string, text: string, file: string])[] = [
                ["none", "No token signatures provided", file],
                [
                    ...["one", "Too few quorum approvals: currently 1 approvals, but 2 approvals required"],
                    withSignatures(file, [alice]),
                ] as [string, string, string],
                ["the same twice", INVALID_PAIR, withSignatures(file, [alice, alice])],
                [
                    "under two names",
                    INVALID_PAIR,
                    withSignatures(file, [alice, { ...alice, username: "bob" }]),
                ],
                [
                    "by a stranger",
                    INVALID_PAIR,
                    withSignatures(file, [alice, { username: "mallory", signature: signature("bob") }]),
                ],
                [
                    "hashed twice",
                    INVALID_PAIR,
                    withSignatures(file, [alice, { username: "bob", signature: signature("bob", digest) }]),
                ],
                [
                    "over two records of three",
                    INVALID_PAIR,
                    JSON.stringify({
                        version: "2.0",
                        approval_data: short.toString("base64"),
                        token: shortToken,
                        signatures: (["alice", "bob"] as const).map((username) => ({
                            username,
                            signature: signature(username, short),
                        })),
                    }),
                ],
            ];
            for (const [what, text, approval] of faulty)
                await assert.rejects(
                    session.run(creating("carol"), { approval, password: PASSWORD }),
                    refusal("ServiceError", text),
                    what,
                );
            assert(!(await names(session)).includes("carol"));
            const approval = signedFile(file, { alice: approvers().alice, bob: approvers().bob });
            await session.run(creating("carol"), { approval, password: PASSWORD });
            await assert.rejects(
                session.run(creating("dave"), { approval, password: PASSWORD }),
                refusal("ServiceError", INVALID_PAIR),
                "a second time",
            );
        });
    });

    it("has tokens for 600 seconds, for the HSMs that there were, and no longer than itself", async () => {
        const refused = async (session: HsmSession, approval: string, text: string): Promise<void> => {
            const run = session.run(creating("carol"), { approval, password: PASSWORD });
            await assert.rejects(run, refusal("ServiceError", text));
        };
        let left = "";
        await within(async (session) => {
            const inTime = await approved(session);
            cluster.change({ advanceSeconds: 590 });
            await session.run(creating("early"), { approval: inTime, password: PASSWORD });
            const late = await approved(session);
            cluster.change({ advanceSeconds: 601 });
            await refused(session, late, INVALID_PAIR);
            const former = await approved(session);
            await within((other) => refused(other, former, INVALID_PAIR), "alice");
            cluster.change({ hsms: 4 });
            await refused(session, former, "Quorum Failed");
            cluster.change({ hsms: 3, advanceSeconds: 601 });
            left = await approved(session);
        });
        await within((session) => refused(session, left, INVALID_PAIR));
    });

    it("is one of several at once, which do not lose each other's work", async () => {
        const made = await Promise.all(
            (["admin", "alice", "bob"] as const).map(async (username) => {
                const wanted = [1, 2, 3].map((number) => `${username}_${number}`);
                await within(async (session) => {
                    for (const name of wanted) {
                        const approval = await approved(session);
                        await session.run(creating(name), { approval, password: PASSWORD });
                    }
                }, username);
                return wanted;
            }),
        );
        await within(async (session) => {
            const found = (await names(session)).slice(4);
            assert.deepEqual([...found].sort(), made.flat().sort());
        });
    });

    it("tells what a user is locked out for, and another admin unlocks them", async () => {
        const login = { username: "bob", role: "admin", password: "wrong-password" } as const;
        for (let time = 0; time < 5; time += 1)
            await assert.rejects(
                openSession({ command: [cluster.command], login }),
                refusal("ServiceError", "log in as bob"),
            );
        await assert.rejects(open("bob"), refusal("ServiceError", "locked out"));
        await within(async (session) => {
            const isLocked = async (): Promise<readonly string[]> =>
                (await session.users()).filter((user) => user.isLocked).map(({ username }) => username);
            assert.deepEqual(await isLocked(), ["bob"]);
            const { admin, alice } = approvers();
            const approval = signedFile(await session.generateToken("user"), { admin, alice });
            const operation = { action: "changePassword", username: "bob", role: "admin" } as const;
            await session.run(operation, { approval, password: PASSWORD });
            assert.deepEqual(await isLocked(), []);
        });
        await within(async () => Promise.resolve(), "bob");
    });

    it("removes a user's second factor, who then logs in by the password that was set with it", async () => {
        cluster.change({ mfa: ["bob"] });
        await assert.rejects(open("bob"), refusal("ServiceError", "multi-factor"));
        const operation = { action: "removeMfa", username: "bob", role: "admin" } as const;
        const password = "battery-staple-7";
        await within(async (session) => {
            const bob = async () => (await session.users()).find(({ username }) => username === "bob");
            assert.equal((await bob())?.hasMfa, true);
            await assert.rejects(
                session.run(operation, { password }),
                refusal("ServiceError", "Quorum approval is required for this operation"),
            );
            const { admin, alice } = approvers();
            const approval = signedFile(await session.generateToken("user"), { admin, alice });
            await assert.rejects(
                session.run(operation, { approval }),
                refusal("InvalidInput", "new password"),
            );
            await session.run(operation, { approval, password });
            assert.deepEqual(await bob(), {
                username: "bob",
                role: "admin",
                isLocked: false,
                clusterCoverage: "full",
                hasQuorumKey: false,
                hasMfa: false,
            });
        });
        await assert.rejects(open("bob"), refusal("ServiceError", "log in as bob"));
        const login = { username: "bob", role: "admin", password } as const;
        await (await openSession({ command: [cluster.command], login })).close();
    });

    it("counts the HSMs as they come and go, and makes tokens for all of them", async () => {
        await within(async (session) => {
            const records = async (): Promise<number | undefined> => {
                const token = readTokenFile(await session.generateToken("user"));
                return token.kind === "service" ? readApprovalData(token.approvalData)?.length : undefined;
            };
            for (const hsms of [3, 5, 2, 4]) {
                cluster.change({ hsms });
                assert.deepEqual([await session.countHsms(), await records()], [hsms, hsms]);
                await session.deleteTokens();
            }
        });
    });

    it("deletes what earlier sessions of its user left, where that is in the way, and nobody else's", async () => {
        cluster.change({ keepsTokens: true });
        const tokens = (): unknown => {
            const [list] = cluster.as("bob", ["quorum", "token-sign", "list"]);
            return (list as { tokens: { username: string; service: string }[] }).tokens.map(
                ({ username, service }) => `${username} ${service}`,
            );
        };
        for (const username of ["admin", "alice"])
            await within(async (session) => {
                await session.generateToken("user");
                await session.generateToken("quorum");
            }, username);
        const others = ["alice user", "alice quorum"];
        assert.deepEqual(tokens(), ["admin user", "admin quorum", ...others]);
        await within(async (session) => {
            await assert.rejects(session.generateToken("user"), refusal("ServiceError", "already active"));
            await session.deleteTokens();
            assert.deepEqual(tokens(), others);
            const approval = await approved(session);
            await session.run(creating("carol"), { approval, password: PASSWORD });
        });
        cluster.change({ advanceSeconds: 601 });
        assert.deepEqual(tokens(), []);
    });
});
