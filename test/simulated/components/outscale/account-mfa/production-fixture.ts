/** Runs examples/outscale-production on the simulated engine, with requests for keys that the test holds. */
import { execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import { runInThisContext } from "node:vm";
import { expect } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { transformSync } from "esbuild";
import { z } from "zod";
import { OutscaleAccount } from "../../../../../emulators/outscale/account";
import { memoize } from "../../../../../provider/shared/memo";
import * as sdk from "../../../../../sdk";
import type { Program } from "../../../../../sdk/testing/program";
import { SimulatedStack, type StackOptions } from "../../../../support/years/simulated-stack";

export const RUNNER = "198.51.100.20";
export const BACKUP = "192.0.2.10";
export const ELSEWHERE = "203.0.113.9";
export const CONFIG = { runnerIpRange: `${RUNNER}/32`, backupIpRange: `${BACKUP}/32` };

/** Returns the key that a holder keeps, and its request. */
export const getOwnKey = memoize((name: string) => {
    const command = `req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj /CN=${name}`;
    const printed = execFileSync("openssl", command.split(" "), { encoding: "utf8", stdio: "pipe" });
    const [privateKeyPem = "", csrPem = ""] = printed.split(/(?=-----BEGIN CERTIFICATE REQUEST)/);
    return { privateKeyPem, csrPem };
});

/** @param requests such as `people/ada.csr` */
export function loadExample(...requests: string[]): Program {
    const modules: Readonly<Record<string, object>> = {
        "@pulumi/pulumi": pulumi,
        "pulumi-portcullis": sdk,
        "node:fs": {
            existsSync: () => true,
            readdirSync: (folder: string) =>
                requests.filter((path) => dirname(path) === folder).map((path) => basename(path)),
            readFileSync: (path: string) => getOwnKey(basename(path, ".csr")).csrPem,
        },
    };
    // RSA keys would take seconds.
    const source = readFileSync("examples/outscale-production/index.ts", "utf8").replace(
        "authority: {",
        '$& keyAlgorithm: "EC-P256",',
    );
    const { code } = transformSync(source, { loader: "ts", format: "cjs" });
    // The cast is safe: the text is a function with these two parameters.
    const run = runInThisContext(`(module, require) => {${code}}`) as (module: object, load: unknown) => void;
    return () => {
        const module = { exports: {} };
        run(module, (path: string) => modules[path]);
        return module.exports;
    };
}

export class ProductionStack extends SimulatedStack {
    constructor() {
        super({ config: CONFIG, sourceAddress: RUNNER });
    }

    /** Runs an update that must succeed. */
    async deploy(program: Program, options?: StackOptions): Promise<void> {
        expect((await this.up(program, options)).error).toBeUndefined();
    }

    readCertificate(name: string): string {
        const clients = z.record(z.string(), z.unknown()).parse(this.outputs.certificates);
        return z.object({ certificatePem: z.string() }).parse(clients[name]).certificatePem;
    }

    /** Returns the value of `inUse` that confirms everyone's newest certificate. */
    listSerials(): string {
        return ["ada", "bob", "pulumi"]
            .map((name) => new X509Certificate(this.readCertificate(name)).serialNumber)
            .join(",");
    }

    /** Returns the options of the guide's job, which fetches the runner's newest certificate. */
    prepareJob(config: object = {}, runner = "pulumi") {
        const { privateKeyPem } = getOwnKey(runner);
        const clientCertificate = { certificatePem: this.readCertificate(runner), privateKeyPem };
        return { config: { ...CONFIG, ...config }, sourceAddress: RUNNER, clientCertificate };
    }

    /** Asks the emulated account. */
    admits(pem: string | undefined, sourceAddress = ELSEWHERE): boolean {
        const account = new OutscaleAccount();
        for (const state of this.state.accounts.values()) account.restore(state);
        return account.admits({
            sourceAddress,
            certificate: pem === undefined ? undefined : new X509Certificate(pem).raw,
        });
    }
}
