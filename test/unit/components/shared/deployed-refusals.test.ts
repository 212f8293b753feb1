/** Changes that a component refuses because of what is deployed, and their remedies, on the simulated engine. */

import { expect, test } from "@jest/globals";
import { findUnsentPassword } from "../../../../components/cloudhsm/hsm-cluster/sent-password";
import { simulate, type State } from "../../../support/shared/ordinary/simulate";
import { classOf } from "./declare";

const EMPTY: State = new Map();
const declare = (kind: string, name: string, args: Record<string, unknown>) =>
    new (classOf(kind))(name, args, {});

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
