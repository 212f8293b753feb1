/** Settings of the HSMs: where they are read, what is missing, who else could read them, and that no value is told. */
import { afterAll, describe, expect, test } from "@jest/globals";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
    connectHsm,
    CONFIG_KEY,
    SETTINGS_FILE_VARIABLE,
    type HsmAccess,
} from "../../../../provider/cloudhsm/connect";
import { PortcullisError } from "../../../../provider/shared/errors";
import { makeApprovers } from "../../../support/cloudhsm/quorum";

const folder = mkdtempSync(join(tmpdir(), "hsm-settings-"));
afterAll(() => {
    rmSync(folder, { recursive: true, force: true });
});

function written(name: string, text: string, mode = 0o600): string {
    const path = join(folder, name);
    // An earlier test may have made it read-only.
    rmSync(path, { force: true });
    writeFileSync(path, text);
    chmodSync(path, mode);
    return path;
}

function access(text: string | undefined, mode = 0o600, config?: string): HsmAccess {
    return connectHsm((key) => (key === CONFIG_KEY ? config : undefined), {
        ...(text !== undefined && { [SETTINGS_FILE_VARIABLE]: written("my cloudhsm.json", text, mode) }),
    });
}

function refusalOf(work: () => unknown): PortcullisError {
    try {
        work();
    } catch (error) {
        if (error instanceof PortcullisError) return error;
    }
    throw new Error("it was not refused");
}

describe("the settings of CloudHSM", () => {
    test("come from a file that only its user can read", () => {
        const text = JSON.stringify({ username: "bob", newPasswords: { Payments: "battery-staple-7" } });
        const settings = access(text);
        expect(settings.username()).toBe("bob");
        expect(settings.getNewPassword("payments")).toBe("battery-staple-7");
        expect(access(text, 0o400).username()).toBe("bob");
    });

    test.each([0o640, 0o604, 0o620, 0o644])("are refused in a file that is open to others: %o", (mode) => {
        const error = refusalOf(() => access('{ "username": "bob" }', mode));
        expect(error).toMatchObject({ code: "InvalidConfiguration", property: SETTINGS_FILE_VARIABLE });
        expect(error.message).toContain(
            `(mode ${mode.toString(8)}). Nothing was changed. Restrict access (chmod 600 `,
        );
        expect(error.remedy).toContain(`chmod 600 '${join(folder, "my cloudhsm.json")}'`);
    });

    test("name a private key that only its user can read as well", () => {
        const [one] = makeApprovers(1);
        const key = one?.privatePem ?? "";
        const settings = (mode: number): HsmAccess =>
            access(JSON.stringify({ quorumKeyFile: written("own.key", key, mode) }));
        expect(settings(0o600).quorumKey()?.asymmetricKeyType).toBe("rsa");
        expect(refusalOf(() => settings(0o644).quorumKey())).toMatchObject({ property: "quorumKeyFile" });
    });

    test("are refused in the stack's configuration, whatever they are there, and none of it is told", () => {
        for (const config of ['{ "password": "hunter2-hunter2" }', "hunter2-hunter2", ""]) {
            const error = refusalOf(() => access('{ "username": "bob" }', 0o600, config));
            expect(error).toMatchObject({ code: "InvalidConfiguration", property: CONFIG_KEY });
            expect(error.remedy).toContain("pulumi config rm portcullis:cloudhsm");
            expect(error.message).not.toContain("hunter2");
        }
    });

    test("are not needed before they are used, and each missing one is named", () => {
        const nothing = access(undefined);
        expect(() => nothing.username()).toThrow(
            /Missing setting: the administrator who logs in.*Write the settings.*to a file that only you can read.*export PORTCULLIS_CLOUDHSM=/,
        );
        expect(nothing.quorumKey()).toBeUndefined();
        const some = access("{}");
        expect(() => some.openExchange()).toThrow(
            /Set `rendezvous` in the file .+ that PORTCULLIS_CLOUDHSM names/,
        );
        expect(() => some.getNewPassword("payments")).toThrow(/Set `newPasswords\.payments`/);
    });

    test.each([
        "no json: hunter2-hunter2",
        '{ "hunter2-hunter2": "x" }',
        '{ "password": { "x": "hunter2-hunter2" } }',
    ])("in a wrong form tell none of it: %s", (text) => {
        const said = refusalOf(() => access(text)).message;
        expect(said).toMatch(
            /(is not JSON|does not contain valid CloudHSM settings.*Nothing was changed)\..*command, username, password/,
        );
        expect(said).not.toContain("hunter2");
    });
});

test("a new password with a colon is refused when it is needed, and is not quoted", () => {
    const settings = access(
        JSON.stringify({ newPasswords: { payments: "battery:staple", billing: "battery-staple" } }),
    );
    expect(settings.getNewPassword("billing")).toBe("battery-staple");
    expect(refusalOf(() => settings.getNewPassword("payments")).message).toMatch(
        /^(?!.*battery).*has a colon/,
    );
});
