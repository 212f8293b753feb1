/** Changes that a component refuses because of what is deployed, and their remedies, on the simulated engine. */

import { afterEach, expect, test } from "@jest/globals";
import { findUnsentPassword } from "../../../../components/cloudhsm/hsm-cluster/sent-password";
import { setWarningFormatter } from "../../../../components/shared/warn";
import { simulate, type State } from "../../../support/shared/ordinary/simulate";
import { classOf } from "./declare";

const EMPTY: State = new Map();
const declare = (kind: string, name: string, args: Record<string, unknown>) =>
    new (classOf(kind))(name, args, {});

afterEach(() => {
    setWarningFormatter((message) => message);
});

/** Two components, each with its own roles. */
const federations = (first: object, second: object) => () => {
    for (const [name, roles] of Object.entries({ first, second }))
        declare("FederatedCredentials", name, {
            oidc: { issuer: `https://${name}.example.org`, clientIds: ["aws"] },
            roles,
        });
};
const role = { subjects: ["alice"] };

test("a role that moves to another component is first removed from the state, and is not deleted", async () => {
    const { state } = await simulate(EMPTY, federations({ reader: role, admin: role }, { writer: role }));
    const moved = federations({ admin: role }, { writer: role, reader: { ...role, adopt: true } });
    const { refusal = "" } = await simulate(state, moved);
    const [, urn = ""] = /takes this role over.*pulumi state delete .*'(urn:[^']+)'/.exec(refusal) ?? [];
    expect(state.get(urn)?.inputs.name).toBe("reader");

    const again = await simulate(new Map([...state].filter(([each]) => each !== urn)), moved);
    expect(again.refusal).toBeUndefined();
    expect(again.steps.filter(({ operation }) => operation === "delete")).toEqual([]);
});

test("an installed cert-manager is retained before it becomes an existing one", async () => {
    const issuers = (certManager: object) => () => void declare("CertIssuers", "certs", { certManager });
    const existing = issuers({ existingVersion: "v1.19.2" });
    const { state } = await simulate(EMPTY, issuers({}));
    expect((await simulate(state, existing)).refusal).toMatch(/would uninstall it.*retainRelease: true/);

    const retained = await simulate(state, issuers({ retainRelease: true }));
    expect((await simulate(retained.state, existing)).refusal).toBeUndefined();
});

test("a key store's password that a failed update has saved is refused until it is sent again", () => {
    const children = (saved: string, sent?: string) => [
        { suffix: "key-store", outputs: { keyStorePassword: saved } },
        ...(sent === undefined ? [] : [{ suffix: "sent-password", outputs: { keyStorePassword: sent } }]),
    ];
    expect(findUnsentPassword("new", children("new", "old"))).toHaveLength(1);
    expect([
        ...findUnsentPassword("new", children("old", "old")),
        ...findUnsentPassword("old", children("new", "old")),
        ...findUnsentPassword("new", children("new", "new")),
        ...findUnsentPassword("new", children("new")),
    ]).toEqual([]);
});
