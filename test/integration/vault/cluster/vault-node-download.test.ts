/** How a booting node downloads, checks and unpacks its server and seal plugin: over HTTPS, and from S3. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import { createServer as createSecureServer } from "node:https";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, before, beforeEach, describe, it } from "mocha";
import { listen } from "../../../../emulators/shared/listening";
import { startInstanceMetadata } from "../../../../tools/services/aws/instance-metadata";
import { runPython } from "../../../../tools/services/shared/python";
import { AGENT } from "../../../support/vault/cluster/vault-agents";

const INSTALL = `
import json, sys
_, sources, library, function, file = sys.argv
sys.path.insert(0, sources)
import boot
boot.LIBRARY = library
try:
    getattr(boot, function)(json.loads(file), "eu-west-3", library + "/bin/bao")
except boot.CALL_ERRORS as error:
    sys.exit(str(error))
`;
const BUCKET_REGIONS: Readonly<Record<string, string>> = { near: "eu-west-3", far: "eu-central-1" };

const hash = (content: string | Buffer): string => createHash("sha256").update(content).digest("hex");

describe("a node's downloads", function () {
    const folder = mkdtempSync(join(tmpdir(), "portcullis-download-"));
    const library = join(folder, "library");
    const files = new Map<string, string | Buffer>();
    const cleanups: (() => unknown)[] = [];
    let environment: Readonly<Record<string, string>>;
    let releases: string;

    /** Redirects to another host name, as GitHub's releases do. */
    const serveRelease: RequestListener = ({ url = "", headers }, response) => {
        const location = `${releases.replace("127.0.0.1", "localhost")}${url}?signature=1`;
        const content = files.get(url.replace(/^\/|\?.*/g, ""));
        if (!headers.host?.startsWith("localhost")) response.writeHead(302, { location }).end();
        else response.writeHead(content === undefined ? 404 : 200).end(content);
    };

    /** Answers as S3 does if the role may not list the bucket. Only HeadBucket names a bucket's region. */
    const serveObject: RequestListener = ({ method, url = "", headers }, response) => {
        const [, bucket = "", ...key] = decodeURIComponent(url).split("/");
        const region = BUCKET_REGIONS[bucket] ?? "";
        const content = files.get(key.join("/"));
        const refuse = (status: number, code: string) =>
            response.writeHead(status).end(`<Error><Code>${code}</Code></Error>`);
        if (method === "HEAD") response.writeHead(403, { "x-amz-bucket-region": region }).end();
        else if (headers["x-amz-content-sha256"] !== hash("")) refuse(400, "InvalidRequest");
        else if (!headers.authorization?.includes(`/${region}/s3/`)) refuse(301, "PermanentRedirect");
        else if (content === undefined) refuse(403, "AccessDenied");
        else response.end(content);
    };

    before(async () => {
        // This CA has no key usage, which Python rejects by default from 3.13 on.
        const newCertificate = (name: string, more: string) =>
            execFileSync(
                "openssl",
                `req -x509 -newkey ec -pkeyopt group:P-256 -nodes -subj /CN=${name} -keyout ${name}.key -out ${name}.pem ${more}`.split(
                    " ",
                ),
                { cwd: folder, stdio: "pipe" },
            );
        newCertificate("ca", "-days 1");
        newCertificate("leaf", "-CA ca.pem -CAkey ca.key -addext subjectAltName=DNS:localhost,IP:127.0.0.1");
        const [cert, key] = ["leaf.pem", "leaf.key"].map((name) => readFileSync(join(folder, name)));
        const [https, s3] = await Promise.all([
            listen(createSecureServer({ cert, key }, serveRelease)),
            listen(createServer(serveObject)),
        ]);
        const credentials = { role: "node", accessKeyId: "ASIATEST", secretAccessKey: "test", token: "test" };
        const metadata = await startInstanceMetadata({
            id: "i-0123456789abcdef0",
            address: "127.0.0.1",
            credentials,
        });
        cleanups.push(metadata.close, https.close, s3.close);
        releases = `https://127.0.0.1:${https.port}`;
        environment = {
            SSL_CERT_FILE: join(folder, "ca.pem"),
            AWS_EC2_METADATA_SERVICE_ENDPOINT: metadata.url,
            AWS_ENDPOINT_URL_S3: `http://127.0.0.1:${s3.port}`,
        };
    });
    beforeEach(() => {
        files.clear();
        rmSync(library, { recursive: true, force: true });
        mkdirSync(join(library, "bin"), { recursive: true });
    });
    after(async () => {
        for (const cleanup of cleanups) await cleanup();
        rmSync(folder, { recursive: true, force: true });
    });

    /** Returns the reason for a failure, or "". */
    async function install(url: string, sha256: string, what = "program"): Promise<string> {
        const args = [
            "-Bc",
            INSTALL,
            dirname(AGENT),
            library,
            `install_${what}`,
            JSON.stringify({ url, sha256 }),
        ];
        return (await runPython("python3", args, environment)).stderr.trim();
    }
    const readInstalled = (): string => readFileSync(join(library, "bin/bao"), "utf8");

    /** Publishes an archive of a licence and a program, whose content is the archive's name. Returns its digest. */
    function publishArchive(name: string, program: string): string {
        mkdirSync(dirname(join(folder, program)), { recursive: true });
        for (const file of ["LICENSE", program])
            writeFileSync(join(folder, file), file === program ? name : "");
        const [command, ...args] = name.endsWith(".zip")
            ? (["python3", "-m", "zipfile", "-c"] as const)
            : (["tar", "-czf"] as const);
        execFileSync(command, [...args, name, "LICENSE", program], { cwd: folder });
        const content = readFileSync(join(folder, name));
        files.set(name, content);
        return hash(content);
    }

    it("installs the program from a .tar.gz or a .zip behind a redirect, by the archive's digest", async () => {
        for (const [name, path] of [
            ["one.tar.gz", "bao"],
            ["two.zip", "bao"],
            ["three.tgz", "inner/bao"],
        ] as const) {
            assert.equal(await install(`${releases}/${name}`, publishArchive(name, path)), "");
            assert.equal(readInstalled(), name);
        }
    });

    it("leaves nothing of a file with another digest, and names both digests", async () => {
        files.set("bao", "another");
        for (const url of [`${releases}/bao`, "s3://near/bao"]) {
            assert.equal(
                await install(url, hash("declared")),
                `the server program has the digest ${hash("another")}, but ${hash("declared")} is declared for ${url}. Nothing is started`,
            );
            assert.deepEqual(readdirSync(library, { recursive: true }), ["bin"]);
        }
    });

    it("says if the archive is another product's", async () => {
        const sha256 = publishArchive("vault.zip", "vault");
        assert.match(
            await install(`${releases}/vault.zip`, sha256),
            /contains no file named bao\. Check `product`/,
        );
    });

    it("downloads once, and again if the installed program has changed", async () => {
        files.set("bao", "declared");
        assert.equal(await install(`${releases}/bao`, hash("declared")), "");
        writeFileSync(join(library, "bin/bao"), "changed");
        assert.equal(await install(`${releases}/bao`, hash("declared")), "");
        assert.equal(readInstalled(), "declared");
        files.clear();
        assert.equal(await install(`${releases}/bao`, hash("declared")), "");
    });

    it("reads from a bucket in its own region or another", async () => {
        for (const bucket of ["near", "far"]) {
            files.set("2.0+ent/bao", bucket);
            assert.equal(await install(`s3://${bucket}/2.0+ent/bao`, hash(bucket)), "");
            assert.equal(readInstalled(), bucket);
        }
    });

    it("says what a denial by S3 may mean", async () => {
        assert.match(
            await install("s3://far/missing", hash("")),
            /^s3 answered HTTP 403 AccessDenied for s3:\/\/far\/missing\. Check that the object exists/,
        );
    });

    it("installs the seal plugin from its published archive, by the digest of the plugin itself", async () => {
        const name = "openbao-plugin-kms-aws_linux_amd64_v1.tar.gz";
        const archiveDigest = publishArchive(name, name.replace(".tar.gz", ""));
        const url = `s3://near/${name}`;
        assert.match(
            await install(url, archiveDigest, "plugin"),
            new RegExp(`archive's digest.* ${hash(name)}$`),
        );
        assert.match(await install(url, hash("another"), "plugin"), /^the seal plugin has the digest/);
        assert.deepEqual(readdirSync(library, { recursive: true }), ["bin"]);
        assert.equal(await install(url, hash(name), "plugin"), "");
        assert.equal(readInstalled(), name);
    });
});
