/** Runs the commands of the pages on trust through a change of root, on trust stores in a temporary folder. */
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, before, describe, it } from "mocha";
import { runProgram } from "../../../tools/pulumi/processes";
import { findNss } from "../../../tools/services/pki/nss";
import { alternativeNames, currentAuthority, SERVER_AUTH } from "../../support/pki/certificates";
import { assertShown, shellBlocks } from "../../support/shared/pages";
import { foundOrSkip, type Skippable } from "../../support/shared/skip";

const GUIDE = "docs/start/trust.md";
const PAGE = "docs/reference/topics/trust-stores.md";

interface Shell {
    /** For each path of the machine, the temporary one that hides it in a private mount namespace. */
    readonly mounts?: Readonly<Record<string, string>>;
    readonly environment?: Readonly<Record<string, string>>;
}

/** Prints "old" and "new", each if the command succeeds with it as `$age`. */
const forEachRoot = (command: string): string =>
    `for age in old new; do if ${command} >&2; then echo $age; fi; done`;

describe("the commands of the page on trust", function () {
    this.timeout(120_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-trust-"));
    const fingerprints = { old: "", new: "" };
    let printed: string;

    async function run(script: string, { mounts = {}, environment = {} }: Shell = {}): Promise<string> {
        const binds = Object.entries(mounts).map(
            ([target, source]) => `mount --bind "${source}" "${target}"`,
        );
        // With -e, nothing runs after a mount has failed.
        const args = ["-ec", [...binds, 'sudo() { "$@"; }', script].join("\n")];
        const options = { cwd: directory, environment, timeoutMs: 60_000 };
        const { code, stdout, stderr } = await (binds.length === 0
            ? runProgram("sh", args, options)
            : runProgram("unshare", ["--mount", "sh", ...args], options));
        assert.equal(code, 0, `${script}\n${stdout}${stderr}`);
        return stdout;
    }

    async function runOrSkip(test: Skippable, script: string, missing: string): Promise<string> {
        const result = await run(script).then(
            (stdout) => ({ stdout }),
            () => ({ missing }),
        );
        return foundOrSkip(test, result).stdout.trim();
    }

    /** Installs the old root, then both, and then removes the old one. Returns what the first step printed. */
    async function changeRoot(
        [install = "", remove = ""]: readonly string[],
        listTrusted: string,
        shell: Shell,
    ): Promise<string> {
        const oldId = fingerprints.old.replaceAll(":", "").slice(0, 8);
        const first = await run(`cd earlier\n${install}`, shell);
        await run(install, shell);
        assert.equal(await run(listTrusted, shell), "old\nnew\n");
        await run(remove.replaceAll("1A2B3C4D", oldId), shell);
        assert.equal(await run(listTrusted, shell), "new\n");
        return first;
    }

    before(async () => {
        for (const age of ["old", "new"] as const) {
            const root = await currentAuthority(`Acme ${age} root`);
            const server = await root.issue("localhost", {
                extendedKeyUsage: [SERVER_AUTH],
                extra: [alternativeNames("localhost")],
            });
            fingerprints[age] = new X509Certificate(root.certificatePem).fingerprint256;
            writeFileSync(join(directory, `${age}.pem`), root.certificatePem);
            writeFileSync(join(directory, `${age}-server.pem`), server.certificatePem);
            writeFileSync(join(directory, `${age}-key.pem`), server.privateKeyPem);
        }
        const getRoots = ["1. Get the roots", "2. Split and check them"]
            .flatMap((heading) => shellBlocks(GUIDE, heading))
            .join("");
        await run(`mkdir earlier; cd earlier; pulumi() { cat ../old.pem; echo; }\n${getRoots}`);
        printed = await run(`pulumi() { cat old.pem new.pem; echo; }\n${getRoots}`);
    });

    after(() => {
        rmSync(directory, { recursive: true, force: true });
    });

    it("show the fingerprint of each root", () => {
        assert.deepEqual(printed.match(/(?<=Fingerprint=).+/g), [fingerprints.old, fingerprints.new]);
        assertShown(printed, "trust", "2. Split and check them");
    });

    it("change the root on Debian", async function () {
        const probe = "test -f /etc/debian_version; command -v update-ca-certificates; unshare --mount true";
        await runOrSkip(this, probe, "it needs Debian's ca-certificates, and root for a mount namespace");
        await run("mkdir certs local hooks; echo '# No public CAs' > conf");
        const mounts = {
            "/etc/ssl/certs": "certs",
            "/usr/local/share/ca-certificates": "local",
            "/etc/ca-certificates.conf": "conf",
            // The hooks would write to other stores of the machine.
            "/etc/ca-certificates/update.d": "hooks",
        };
        const verify = "openssl verify -no-CAfile -CApath /etc/ssl/certs $age-server.pem";
        const blocks = ["3. Install them", "Remove a root"].flatMap((heading) => shellBlocks(GUIDE, heading));
        assertShown(await changeRoot(blocks, forEachRoot(verify), { mounts }), "trust", "3. Install them");
    });

    it("change the root in Java", async function () {
        const probe = "unshare --mount true; keytool -J-XshowSettings:properties -J-version 2>&1";
        const settings = await runOrSkip(this, probe, "it needs keytool, and root for a mount namespace");
        const [, javaHome = ""] = /java\.home = (.+)/.exec(settings) ?? [];
        const store = join(javaHome, "lib", "security", "cacerts");
        copyFileSync(store, join(directory, "cacerts"));
        const list = `keytool -list -cacerts -storepass changeit > listed\n${forEachRoot('grep "$(printenv $age)" listed')}`;
        await changeRoot(shellBlocks(PAGE, "Java"), list, {
            mounts: { [store]: "cacerts" },
            environment: fingerprints,
        });
    });

    it("change the root in the database of Firefox and Chrome", async function () {
        const nss = foundOrSkip(this, await findNss());
        const db = join(directory, "browser profile");
        mkdirSync(db);
        const PATH = `${process.env.PATH ?? ""}:${dirname(nss.certutil)}`;
        const shell = { environment: { ...nss.environment, PATH, db } };
        await run('certutil -d "sql:$db" -N --empty-password', shell);
        await changeRoot(
            shellBlocks(PAGE, "Firefox and Chrome"),
            forEachRoot('vfychain -d "sql:$db" -u 1 -a $age-server.pem'),
            shell,
        );
    });

    it("make Node.js trust both roots", async () => {
        const [setUp = ""] = shellBlocks(PAGE, "Node.js and Python");
        const connect = `
            const [cert, key] = process.argv.slice(1).map((file) => fs.readFileSync(file));
            const server = tls.createServer({ cert, key }).listen(0, "127.0.0.1", () =>
                tls.connect(server.address().port, "127.0.0.1", { servername: "localhost" }, () => process.exit()));`;
        const verify = forEachRoot(`node -e '${connect}' $age-server.pem $age-key.pem`);
        assert.equal(await run(setUp + verify), "old\nnew\n");
    });

    it("make Python trust both roots, and the public CAs", async function () {
        await runOrSkip(this, "python3 -m certifi", "it needs Python with certifi");
        const [, setUp = ""] = shellBlocks(PAGE, "Node.js and Python");
        const loaded = await run(
            `${setUp}python3 -c 'import ssl; print(ascii(ssl.create_default_context().get_ca_certs()))'`,
        );
        for (const name of ["Acme old root", "Acme new root", "ISRG Root"])
            assert(loaded.includes(name), name);
    });
});
