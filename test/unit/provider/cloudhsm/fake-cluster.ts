/** An in-memory CloudHSM cluster that accepts every change, so that only the provider's own guards refuse. */
import { sign, type KeyObject } from "node:crypto";
import type { HsmAccess } from "../../../../provider/cloudhsm/connect";
import type { Exchange } from "../../../../provider/cloudhsm/exchange/exchange";
import { GENESIS } from "../../../../provider/cloudhsm/ledger/ledger";
import { createManifest, manifestText, type Manifest } from "../../../../provider/cloudhsm/manifest/manifest";
import type { HsmOperation } from "../../../../provider/cloudhsm/operation/operation";
import { policyDigest } from "../../../../provider/cloudhsm/quorum/policy";
import type { HsmSession, HsmUser, QuorumValues } from "../../../../provider/cloudhsm/session";
import { Declarations } from "../../../../provider/engine/declarations";
import {
    approvalData,
    hsmUser,
    makeApprovers,
    policyOf,
    signedBy,
    tokenText,
    type TestApprover,
} from "../../../support/cloudhsm/quorum";

export const CLUSTER = "cluster-likphkxygsn";
/** admin1, admin2 and admin3. CloudHSM accepts only RSA keys. */
export const APPROVERS = makeApprovers(3) as readonly [TestApprover, TestApprover, TestApprover];
export const POLICY = policyOf(APPROVERS);
export const CREATE_USER: HsmOperation = { action: "createUser", username: "payments", role: "crypto-user" };
export const DELETE_APPROVER: HsmOperation = { action: "deleteUser", username: "admin3", role: "admin" };

/** Builds a manifest of admin1 that is valid for an hour. */
export function buildManifest(operation: HsmOperation, policy = POLICY): Manifest {
    const notAfter = new Date(Date.now() + 3_600_000);
    return createManifest({
        cluster: CLUSTER,
        requester: "admin1",
        operation,
        policy: policyDigest(policy),
        previous: GENESIS,
        notAfter,
    });
}

export function signManifest(manifest: Manifest, { key }: TestApprover): string {
    return sign("sha256", Buffer.from(manifestText(manifest)), key).toString("base64");
}

export class FakeCluster {
    serials = ["own-1", "own-2", "own-3"];
    users = APPROVERS.map(({ username }) => hsmUser(username));
    values: QuorumValues = { user: 2, quorum: 2 };
    signers = APPROVERS.slice(0, 2);
    quorumKey: KeyObject | undefined;
    time = Date.now();
    logins = 0;
    hasToken = false;
    readonly changes: (HsmOperation | "registerKey")[] = [];
    whileSigning: () => void = () => undefined;
    beforeChange: () => void = () => undefined;
    afterChange: () => void = () => undefined;

    changeUser(username: string, change: Partial<HsmUser>): void {
        this.users = this.users.map((user) => (user.username === username ? { ...user, ...change } : user));
    }

    /** Creates the context of one Pulumi run, whose settings log in as admin1. */
    createContext(overrides: Partial<HsmAccess> = {}) {
        const session = this.#createSession();
        const client: HsmAccess = {
            username: () => "admin1",
            open: () => {
                this.logins += 1;
                return Promise.resolve(session);
            },
            openAnonymous: () =>
                Promise.resolve({ ...session, serials: () => Promise.resolve(this.serials) }),
            getNewPassword: () => "battery-staple-7",
            openExchange: () => this.#createExchange(),
            quorumKey: () => this.quorumKey,
            ...overrides,
        };
        // Each wait takes a minute, so that a token expires after a few polls.
        const sleep = () => Promise.resolve(void (this.time += 60_000));
        return { client, declared: new Declarations(), now: () => new Date(this.time), sleep };
    }

    #createSession(): HsmSession {
        return {
            users: () => Promise.resolve(this.users),
            quorumValues: () => Promise.resolve(this.values),
            countHsms: () => Promise.resolve(this.serials.length),
            tokenLifetimeMs: () => Promise.resolve(600_000),
            generateToken: () => {
                this.hasToken = true;
                return Promise.resolve(tokenText(approvalData("admin1", new Date(this.time))));
            },
            deleteTokens: () => Promise.resolve(void (this.hasToken = false)),
            run: (operation) => {
                this.beforeChange();
                this.#apply(operation);
                this.afterChange();
                return Promise.resolve();
            },
            registerKey: () => {
                this.changes.push("registerKey");
                return Promise.resolve();
            },
            close: () => Promise.resolve(),
        };
    }

    #apply(operation: HsmOperation): void {
        this.changes.push(operation);
        if (operation.action === "setQuorumValue")
            this.values = { ...this.values, [operation.service]: operation.value };
        if (operation.action === "createUser")
            this.users = [...this.users, hsmUser(operation.username, { role: operation.role })];
        if (operation.action === "deleteUser")
            this.users = this.users.filter(({ username }) => username !== operation.username);
    }

    #createExchange(): Exchange {
        const ignore = () => Promise.resolve(undefined);
        return {
            postManifest: ignore,
            postToken: ignore,
            postSignature: ignore,
            manifest: ignore,
            clearToken: ignore,
            clearManifest: ignore,
            approvals: () => Promise.resolve([]),
            tokens: () => Promise.resolve([]),
            signatures: (token) => {
                this.whileSigning();
                return Promise.resolve(this.signers.map((signer) => signedBy(signer, token.approvalData)));
            },
        };
    }
}
