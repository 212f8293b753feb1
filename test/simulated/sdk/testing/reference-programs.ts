/** Loads the programs of examples/reference from the sources, with made-up files in place of those that they read. */
import { readdirSync, readFileSync } from "node:fs";
import { runInThisContext } from "node:vm";
import { transformSync } from "esbuild";
import * as root from "../../../../sdk";
import * as aws from "../../../../sdk/aws";
import * as cloudhsm from "../../../../sdk/cloudhsm";
import * as kubernetes from "../../../../sdk/kubernetes";
import * as vault from "../../../../sdk/vault";
import { metadataOf } from "../../../support/aws/sign-in/saml-metadata";
import { WITH_BACKUP_ADDRESS } from "../../../support/shared/backup-address";
import { alternativeNames } from "../../../support/pki/certificates";
import { tlsFiles } from "../../../support/vault/cluster/cluster-arguments";

const FOLDER = "examples/reference";

export const REFERENCE_PROGRAMS = readdirSync(FOLDER).filter((name) => name.endsWith(".ts"));

/** Returns a function that runs the program, and returns its exports. */
export async function loadReferenceProgram(name: string): Promise<() => object> {
    const tls = await tlsFiles({ extra: [alternativeNames("vault.example.org")] });
    const files: Readonly<Record<string, string>> = {
        "root-ca.pem": tls.authorities,
        "vault.pem": tls.certificate,
        "vault-key.pem": tls.privateKey,
        "client-secret.txt": "purple-monkey\n",
        "bao.sha256": "a1".repeat(32),
        "metadata.xml": metadataOf([{ certificatePem: tls.certificate }]),
    };
    const modules: Readonly<Record<string, object>> = {
        "node:fs": { readFileSync: (path: string) => files[path] },
        "@pulumi/pulumi": WITH_BACKUP_ADDRESS,
        "pulumi-portcullis": root,
        "pulumi-portcullis/aws": aws,
        "pulumi-portcullis/cloudhsm": cloudhsm,
        "pulumi-portcullis/kubernetes": kubernetes,
        "pulumi-portcullis/vault": vault,
    };
    const { code } = transformSync(readFileSync(`${FOLDER}/${name}`, "utf8"), {
        loader: "ts",
        format: "cjs",
    });
    // The cast is safe: the text is a function with these two parameters.
    const run = runInThisContext(`(module, require) => {${code}}`) as (module: object, load: unknown) => void;
    return () => {
        const module = { exports: {} };
        run(module, (path: string) => modules[path]);
        return module.exports;
    };
}
