/** Tests how the emulated CloudHSM CLI sets the lifetime of quorum tokens. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { emulateCluster } from "../../../../emulators/cloudhsm";
import { createAdministrators, runCommandsAs } from "../../../../emulators/cloudhsm/administrators";
import { updateCluster } from "../../../../emulators/cloudhsm/store";

const PASSWORD = "a test password";
const folder = mkdtempSync(join(tmpdir(), "cloudhsm-commands-"));
const run = (...words: string[]) =>
    runCommandsAs(folder, PASSWORD, "admin", ["quorum", "token-sign", ...words]);

beforeAll(() => {
    emulateCluster(folder);
    createAdministrators(folder, PASSWORD, []);
});

afterAll(() => {
    rmSync(folder, { recursive: true });
});

it.each(["abc", "1e999", "9".repeat(400), "-1", ""])(
    "refuses invalid timeout %# and keeps the old one",
    (value) => {
        run("set-timeout", "--generated", "900");
        expect(() => run("set-timeout", "--generated", value)).toThrow(
            `invalid value '${value}' for '--generated'`,
        );
        expect(run("list-timeouts")).toEqual([{ generated: 900, approved: 600 }]);
    },
);

it("gives a name one role, has at most 1024 users, and shows an administrator no keys", () => {
    const create = (name: string) => () =>
        runCommandsAs(folder, PASSWORD, "admin", [
            "user",
            "create",
            "--username",
            name,
            "--role",
            "crypto-user",
        ]);
    expect(create("admin")).toThrow("already exists");
    updateCluster(folder, ({ users }) => {
        while (users.length < 1_023)
            users.push({ username: `u${users.length}`, role: "admin", wrongPasswords: 0 });
    });
    expect(create("last")).not.toThrow();
    expect(create("extra")).toThrow("maximum");
    expect(() => runCommandsAs(folder, PASSWORD, "admin", ["key", "list"])).toThrow("does not allow");
});
