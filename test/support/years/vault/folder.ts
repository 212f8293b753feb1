/** Keeps the operators' files, and runs `portcullis sign` on them in this process, so that it sees the moved clock. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import type { KeyObject } from "node:crypto";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { signCommand } from "../../../../cli/pki/sign/command";
import { signCsr, signRoot } from "../../../../cli/pki/sign/actions";
import { signList } from "../../../../cli/pki/sign/sign-list";
import { parseOnce } from "./server";

export const PASSPHRASE_VARIABLE = "INTERMEDIATE_PASSPHRASE";
const FILE_FLAGS = ["--csr", "--ca", "--key", "--out", "--revoke"];

export interface SignedCertificate {
    readonly tier: string;
    readonly pem: string;
}

interface Signer {
    readonly publicKey: KeyObject;
    /** The encrypted text. */
    readonly keyFile: string;
}

/** The offline machine's files are in the same folder. The program never reads the root's key. */
export class Folder {
    /** Every certificate that was ever signed, whatever has become of its file. */
    readonly signed: SignedCertificate[] = [];
    readonly #signersByList = new Map<string, Signer>();
    readonly #path = mkdtempSync(join(tmpdir(), "portcullis-years-"));

    constructor() {
        process.env[PASSPHRASE_VARIABLE] = "correct-horse-battery-staple";
    }

    resolve(name: string): string {
        return join(this.#path, name);
    }

    list(ending: string): readonly string[] {
        return readdirSync(this.#path).filter((name) => name.endsWith(ending));
    }

    read(name: string): string {
        return readFileSync(this.resolve(name), "utf8");
    }

    readIfExists(name: string): string | undefined {
        return existsSync(this.resolve(name)) ? this.read(name) : undefined;
    }

    write(name: string, text: string): void {
        writeFileSync(this.resolve(name), text);
    }

    runShell(command: string, input?: string): void {
        execFileSync("sh", ["-ec", command], { cwd: this.#path, stdio: "pipe", input });
    }

    /** Returns the file with the list of the authority whose fingerprint starts so. */
    findList(fingerprint: string): string {
        const authority = this.signed
            .map(({ pem }) => parseOnce(pem))
            .find(({ fingerprint256 }) =>
                fingerprint256.replaceAll(":", "").toLowerCase().startsWith(fingerprint),
            );
        const name = this.list(".crl").find((file) =>
            authority?.publicKey.equals(this.#getSigner(file).publicKey),
        );
        return name ?? assert.fail(`The authority ${fingerprint} has no list.`);
    }

    /** Signs the next list with the key that signed the last one, and that key's newest certificate. */
    async continueList(name: string, flags = ""): Promise<void> {
        const { publicKey, keyFile } = this.#getSigner(name);
        this.write(
            "CA",
            this.signed.findLast(({ pem }) => parseOnce(pem).publicKey.equals(publicKey))?.pem ?? "",
        );
        this.write("KEY", keyFile);
        await this.sign(`crl --ca CA --key KEY --out ${name} ${flags}`);
    }

    #getSigner(listName: string): Signer {
        return this.#signersByList.get(this.read(listName)) ?? assert.fail(`Nobody signed ${listName}.`);
    }

    /** @param commandLine what follows `portcullis sign` */
    async sign(commandLine: string): Promise<void> {
        const expanded = commandLine.replace(/\$\(cat (\S+)\)/, (_call, name: string) => this.read(name));
        const words = (expanded.match(/"[^"]*"|\S+/g) ?? []).map((word) => word.replaceAll('"', ""));
        const args = words.map((word, index) =>
            FILE_FLAGS.includes(words[index - 1] ?? "") ? this.resolve(word) : word,
        );
        const command = signCommand();
        // The command imports its actions by the names of their built files, which the sources lack.
        for (const [name, action] of Object.entries({ root: signRoot, csr: signCsr, crl: signList }))
            command.commands
                .find((each) => each.name() === name)
                ?.exitOverride()
                .action(action);
        const write = process.stderr.write.bind(process.stderr);
        process.stderr.write = () => true;
        try {
            await command.parseAsync([...args, "--yes", "--passphrase-variable", PASSPHRASE_VARIABLE], {
                from: "user",
            });
        } finally {
            process.stderr.write = write;
        }
        const readFlag = (flag: string): string => words[words.indexOf(flag) + 1] ?? "";
        if (words[0] === "crl")
            this.#signersByList.set(this.read(readFlag("--out")), {
                publicKey: parseOnce(this.read(readFlag("--ca"))).publicKey,
                keyFile: this.read(readFlag("--key")),
            });
        else
            this.signed.push({
                tier: words[0] === "root" ? "root" : readFlag("--tier"),
                pem: this.read(readFlag("--out")),
            });
    }

    close(): void {
        Reflect.deleteProperty(process.env, PASSPHRASE_VARIABLE);
        rmSync(this.#path, { recursive: true });
    }
}
