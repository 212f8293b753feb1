/** Each environment variable that switches a check off, with the values that must leave it on. */
import { describe, expect, test } from "@jest/globals";
import { isIsolated } from "../../../cli/vault/snapshot/drill/settings";
import { readVaultTarget, type DrillFlags } from "../../../cli/vault/snapshot/settings";
import { Declarations } from "../../../provider/engine/declarations";
import { mayGoWithoutState } from "../../../provider/engine/engine-names";
import { isAdoptingAccount } from "../../../provider/outscale/binding/verify-account";
import { findSettingsWarnings } from "../../../provider/outscale/settings/warnings";
import type { SealStatus } from "../../../provider/vault/client/node-status";
import { loadVaultAccess } from "../../../provider/vault/client/connect";
import { assertSnapshotSource } from "../../../provider/vault/nodes/snapshot-source";
import { useEnvironment } from "../cleanup";
import { sourcesOf } from "../provider/outscale/settings/sources";

const setVariable = useEnvironment();
const OFF = [undefined, "", " ", "0", "false", "False", "no", "off"];

type Environment = Record<string, string | undefined>;

function passes(check: () => unknown): boolean {
    try {
        return check() !== false;
    } catch {
        return false;
    }
}

const connect = (environment: Environment) => loadVaultAccess(() => undefined, environment);
const declared = Object.assign(new Declarations(), { hasProgram: true });

/** The variable, the value that switches the check off, and a function that returns false or throws while it is on. */
describe.each<[string, string, (environment: Environment) => unknown]>([
    ["PORTCULLIS_WITHOUT_STATE", "1", mayGoWithoutState],
    [
        "PORTCULLIS_ALLOW_PLAIN_HTTP",
        "true",
        (environment) => readVaultTarget({}, { VAULT_ADDR: "http://vault.invalid", ...environment }),
    ],
    // The cast leaves out the flags that this decision does not read.
    ["PORTCULLIS_SNAPSHOT_ISOLATED", "true", (environment) => isIsolated({} as DrillFlags, environment)],
    [
        "PORTCULLIS_VAULT_RECOVERY_TOKEN",
        "s.root",
        (environment) => connect(environment).recoveryToken !== undefined,
    ],
    [
        "PORTCULLIS_ADOPT_ACCOUNT",
        "123456789012",
        () => isAdoptingAccount("123456789012", { declared, sleep: () => Promise.resolve() }),
    ],
    [
        "PORTCULLIS_ADOPT_CLUSTER",
        "other",
        (environment) => {
            const status = { initialized: true, cluster_id: "other" } as SealStatus;
            const { adoptedClusterId } = connect(environment);
            assertSnapshotSource({ cluster: "vault", clusterId: "own" }, "", status, adoptedClusterId);
        },
    ],
    ["CI", "true", ({ CI = "" }) => findSettingsWarnings(sourcesOf({ environment: { CI } })).length === 0],
])("%s", (name, switchingValue, check) => {
    test.each([...OFF, switchingValue])("set to %p", (value) => {
        setVariable(name, value);
        expect(passes(() => check({ [name]: value }))).toBe(value === switchingValue);
    });
});

describe.each(["VAULT_SKIP_VERIFY", "BAO_SKIP_VERIFY"])("%s", (name) => {
    const read = (value?: string) =>
        readVaultTarget({}, { VAULT_ADDR: "https://vault.invalid", [name]: value });

    test.each(OFF)("changes nothing if it is %p", (value) => {
        expect(read(value)).toEqual(read());
    });

    test.each(["1", "true", "t", "yes"])("is refused if it is %p", (value) => {
        expect(() => read(value)).toThrow(`${name} is set`);
    });
});
