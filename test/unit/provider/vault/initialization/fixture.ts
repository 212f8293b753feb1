/** Sets up a VaultInitialization whose cluster answers from a script. */
import assert from "node:assert/strict";
import { beforeAll, beforeEach } from "@jest/globals";
import { Declarations } from "../../../../../provider/engine/declarations";
import { PartialFailure, type Context } from "../../../../../provider/engine/resource";
import { createVaultClient } from "../../../../../provider/vault/client/client";
import type { VaultAccess } from "../../../../../provider/vault/client/connect";
import { REQUIRED_PERMISSIONS } from "../../../../../provider/vault/initialization/policies";
import { currentAuthority, type Pair } from "../../../../support/pki/certificates";
import { HOLDER_A, HOLDER_B, HOLDER_C } from "../../../../support/pki/pgp-keys";
import { checkedInputs, type State } from "../../../../support/vault/initialization-context";
import { refuse, useScriptedServer } from "../scripted-server";
import { ACTIVE_NODE } from "../snapshot/fixture";

export const OWNER = "project/stack vault";
export const HOLDERS = [HOLDER_A, HOLDER_B, HOLDER_C];
export const SHARES = ["share-a", "share-b", "share-c"];
export const LOGIN = "POST auth/cert/login";
export const SIGNED_IN = { auth: { client_token: "s.admin" } };
export const READ_RECORD = "GET portcullis/initialization";
export const EMPTY_NODE = { initialized: false, sealed: true, recovery_seal: true };

type Name = "alice" | "bob";

/** Scripts this stack's healthy cluster. Pulumi signs in as Alice, and root tokens start with "s.root". */
export function useCluster() {
    const vault = useScriptedServer();
    let people: Record<Name, Pair>;
    const isRevoked = (token: unknown) =>
        String(token).startsWith("s.root")
            ? vault.listBodies("POST auth/token/revoke-orphan").some((body) => body.token === token)
            : vault.calls.some((call) => call.line === "POST auth/token/revoke-self" && call.token === token);
    const listRevokedAccessors = () =>
        vault.listBodies("POST auth/token/revoke-accessor").map(({ accessor }) => accessor);
    beforeAll(async () => {
        const authority = await currentAuthority();
        people = { alice: await authority.issue("alice"), bob: await authority.issue("bob") };
    });
    beforeEach(() => {
        vault.answer({
            ...ACTIVE_NODE,
            [LOGIN]: SIGNED_IN,
            [READ_RECORD]: { data: { owner: OWNER, complete: true } },
            "POST sys/init": { root_token: "s.root", recovery_keys_base64: SHARES },
            "POST sys/capabilities-self": {
                data: Object.fromEntries(REQUIRED_PERMISSIONS.map((rule) => [rule.path, rule.capabilities])),
            },
            "GET portcullis/probe": () => ({ data: vault.listBodies("POST portcullis/probe").at(-1) }),
            "GET auth/token/lookup-self": ({ token }) =>
                String(token).startsWith("s.root") && isRevoked(token)
                    ? refuse(403)
                    : {
                          data: {
                              accessor: "own",
                              policies: String(token).startsWith("s.root") ? ["root"] : [],
                          },
                      },
            // Each administrator has one other token, whose accessor is the administrator's name.
            "GET auth/token/accessors": { data: { keys: ["own", "alice", "bob"] } },
            "POST auth/token/lookup-accessor": ({ body: { accessor } }) => {
                if (listRevokedAccessors().includes(accessor)) return refuse(403);
                const name = accessor === "own" ? "alice" : String(accessor);
                const meta = { cert_name: `administrator-${name}` };
                return { data: { path: "auth/cert/login", meta, orphan: true, creation_time: 1 } };
            },
        });
    });

    const admit = (...names: Name[]) => ({
        administrators: names.map((name) => ({ name, certificatePem: people[name].certificatePem })),
    });
    const buildInputs = (changes: object = {}) =>
        checkedInputs({
            ...vault.target,
            nodes: 1,
            owner: OWNER,
            pgpKeys: HOLDERS.map(({ armored }) => armored),
            ...admit("alice"),
            ...changes,
        });
    const buildState = (changes: Partial<State> = {}): State => ({
        ...buildInputs(),
        clusterId: "own",
        condition: "ready",
        drifted: [],
        encryptedShares: SHARES,
        pgpFingerprints: HOLDERS.map(({ fingerprint }) => fingerprint),
        ...changes,
    });
    const buildContext = (access: Partial<VaultAccess> = {}): Context<VaultAccess> => {
        // A pause takes no real time, and is long enough to end the retries.
        let clock = 0;
        const sleep = () => Promise.resolve(void (clock += 3_600_000));
        return {
            client: {
                identity: people.alice,
                open: (target) => createVaultClient(target, undefined, { now: () => clock, sleep }),
                ...access,
            },
            now: () => new Date(),
            declared: Object.assign(new Declarations(), { hasProgram: true }),
            sleep,
        };
    };
    return { vault, isRevoked, listRevokedAccessors, admit, buildInputs, buildState, buildContext };
}

/** Returns the failure of an operation that must leave its progress in the state. */
export async function catchPartialFailure(operation: Promise<unknown>): Promise<PartialFailure<State>> {
    const outcome = await operation.catch((error: unknown) => error);
    assert.ok(outcome instanceof PartialFailure, `Not a partial failure: ${String(outcome)}`);
    return outcome as PartialFailure<State>;
}
