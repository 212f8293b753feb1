/** What ProductionVault asks of the machine that runs it, in a project's folder and with an engine. */
import { mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "@jest/globals";
import { ComponentResource } from "@pulumi/pulumi";
import { locate, toPortablePath } from "../../../../../components/vault/production-vault/folder";
import { assertCanSignIn } from "../../../../../components/vault/production-vault/sign-in";
import { deploy } from "../../../../../sdk/testing";
import { createAdministrator, writeFiles } from "../../../../support/vault/production-files";

const start = process.cwd();
const { argv } = process;
const ADA = { VAULT_CLIENT_CERT: "ada.pem", VAULT_CLIENT_KEY: "ada-key.pem" };
let project: string;

beforeEach(async () => {
    project = realpathSync(mkdtempSync(join(tmpdir(), "portcullis-sign-in-")));
    const { certificatePem, privateKeyPem } = await createAdministrator("ada");
    writeFiles(project, { "ada.pem": certificatePem, "ada-key.pem": privateKeyPem });
    process.chdir(project);
});
afterEach(() => {
    process.argv = argv;
    process.chdir(start);
    rmSync(project, { recursive: true });
});

test("needs a certificate and a key that the Vault provider can read", () => {
    const check = (environment: Record<string, string>) => () => {
        assertCanSignIn(environment);
    };
    expect(check(ADA)).not.toThrow();
    expect(check({})).toThrow("Set VAULT_CLIENT_CERT and VAULT_CLIENT_KEY");
    expect(check({ BAO_CLIENT_CERT: "ada.pem", BAO_CLIENT_KEY: "ada-key.pem" })).toThrow("BAO_CLIENT_CERT");
    expect(check({ ...ADA, VAULT_CLIENT_KEY: "ben-key.pem" })).toThrow("does not exist");
    writeFiles(project, { "ada.pem": `\uFEFF${readFileSync("ada.pem", "utf8")}` });
    expect(check(ADA)).toThrow("without a byte order mark");
});

test("finds a file in the home folder", () => {
    expect(locate("pki", "~/alice.asc")).toBe(join(homedir(), "alice.asc"));
});

test("stores a path within the project as a relative one, unless the program is inline", async () => {
    const { outputs } = await deploy(() => {
        new ComponentResource("test:index:Any", "any");
        return { path: toPortablePath(project) };
    });
    expect(outputs.path).toBe(project);
    process.argv = ["node", "@pulumi/pulumi/cmd/run"];
    expect([project, join(project, "pki"), "./pki/", "/etc/pki"].map(toPortablePath)).toEqual([
        ".",
        "pki",
        "pki",
        "/etc/pki",
    ]);
});
