/** The package as users get it: what `npm pack` holds, and that programs of both module kinds can use it. */
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import {
    copyFileSync,
    mkdtempSync,
    readdirSync,
    readFileSync,
    rmSync,
    statSync,
    writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import { HOLDER_A } from "../../support/pki/pgp-keys";
import { CLUSTER_ARGS, GATEWAY_ARGS, PKI_ARGS } from "../../support/shared/components/component-arguments";
import {
    installPackedPackage,
    UNBUNDLED,
    useUnitTestExamples,
} from "../../support/shared/sdk/packed-package";

/** Stands for the engine in a script. */
const MOCKS =
    'require("@pulumi/pulumi").runtime.setMocks({ newResource: ({ name }) => ({ id: name, state: {} }), call: () => ({}) });';

describe("the package", function () {
    this.timeout(300_000);
    const folder = mkdtempSync(join(tmpdir(), "portcullis-package-"));
    let files: readonly string[] = [];

    before(() => {
        files = installPackedPackage(folder);
    });

    after(() => {
        rmSync(folder, { recursive: true, force: true });
    });

    it("holds the build and its documents, and nothing else", () => {
        const built =
            /^dist\/(provider|workloads|components|policy|sdk|cli|emulators|generated|types|vendor)\//;
        const others = files.filter((path) => !built.test(path) && !/^(docs|examples)\//.test(path));
        assert.deepEqual(others.sort(), [
            ...[
                "CHANGELOG.md",
                "CONTRIBUTING.md",
                "LICENSE",
                "PulumiPlugin.yaml",
                "README.md",
                "SECURITY.md",
            ],
            ...["bench/README.md", "dist/THIRD-PARTY-NOTICES.txt", "package.json"],
            ...["pulumi-resource-portcullis", "pulumi-resource-portcullis.cmd"],
            ...["test/README.md", "tools/prepare.mjs"],
        ]);
        assert.deepEqual(
            files.filter((path) => path.startsWith("dist/") && !/\.(js|d\.ts)$/.test(path)).sort(),
            // What other machines run: the nodes of a cluster by a secret, and workers by a document of SSM. And the
            // schema for other languages.
            [
                ...readdirSync("workloads/vault/node")
                    .filter((name) => name.endsWith(".py"))
                    .map((name) => `dist/workloads/vault/node/${name}`),
                ...["change-authorities.sh", "change-keys.sh", "edit-file.sh", "sshd.sh"].map(
                    (name) => `dist/workloads/ssh/scripts/${name}`,
                ),
                "dist/THIRD-PARTY-NOTICES.txt",
                "dist/cli/ssh/with/ansible-inventory.sh",
                "dist/generated/schema.json",
                "dist/vendor/sbom.cdx.json",
                "dist/vendor/versions.txt",
            ].sort(),
        );
    });

    it("has the same bytes from Git for Windows, in the sources and in a release", () => {
        const gitDir = join(folder, "release.git");
        const checkOut = [
            "-c",
            "core.autocrlf=true",
            "cat-file",
            "--filters",
            "HEAD:workloads/ssh/scripts/sshd.sh",
        ];
        assert.doesNotMatch(execFileSync("git", checkOut, { encoding: "utf8" }), /\r/);
        execFileSync("git", ["init", "--quiet", "--bare", gitDir]);
        writeFileSync(join(gitDir, "config"), "[user]\nname = test\nemail = test@example.org\n", {
            flag: "a",
        });
        execFileSync("node", ["tools/release.mjs"], {
            env: { ...process.env, GIT_DIR: gitDir },
            stdio: "pipe",
        });
        const clone = join(folder, "release");
        execFileSync("git", [
            "-c",
            "core.autocrlf=true",
            "clone",
            "--quiet",
            "--branch=release",
            gitDir,
            clone,
        ]);
        execFileSync("diff", ["-rq", "dist", join(clone, "dist")]);
    });

    it("lists the bundled libraries with their versions", () => {
        const list = readFileSync(
            join(folder, "node_modules/pulumi-portcullis/dist/vendor/versions.txt"),
            "utf8",
        );
        // asn1 is only a dependency of ssh2.
        for (const name of ["zod", "@aws-sdk/client-s3", "asn1"]) {
            const manifest = readFileSync(`node_modules/${name}/package.json`, "utf8");
            const { version } = JSON.parse(manifest) as { version: string };
            assert.ok(list.split("\n").includes(`${name}@${version}`), name);
        }
    });

    it("has the full licence of every library that it lists or that a bundle names", () => {
        const read = (path: string) =>
            readFileSync(join(folder, "node_modules/pulumi-portcullis", path), "utf8");
        const sections = read("dist/THIRD-PARTY-NOTICES.txt").split(/^={120}$/m);
        const listed = read("dist/vendor/versions.txt").trim().split("\n");
        for (const id of listed)
            assert.match(sections.find((each) => each.includes(`\n${id} (`)) ?? "", /warrant/i, id);
        const names = new Set(listed.map((id) => id.replace(/@[^@]+$/, "")));
        const scripts = files.filter((path) => path.endsWith(".js")).map(read);
        const comments = scripts.flatMap((text) => text.split("/*!\n").slice(1)).join("\n");
        const named = comments
            .match(/(?<=^|\n\n)[@a-z][\w./-]*(, [@\w./-]+)*(?=:\n\n)/g)
            ?.flatMap((line) => line.split(", "));
        assert.deepEqual(new Set([...(named ?? []), "esbuild"]), names);
        for (const name of UNBUNDLED) {
            assert.ok(!names.has(name), name);
            // Jest refuses `import()` without a flag.
            assert.ok(!scripts.some((text) => text.includes(`import("${name}")`)), name);
        }
    });

    it("loads its dependencies only when they are needed", () => {
        const script = `
            const list = () => ${JSON.stringify(UNBUNDLED)}.filter((name) => require.resolve(name) in require.cache);
            for (const path of ["", "/vault", "/aws", "/testing"]) require("pulumi-portcullis" + path);
            const load = (path) => require("./node_modules/pulumi-portcullis/dist/" + path);
            load("sdk/serving.js");
            load("cli/aws/credentials/main.js");
            const before = list();
            load("provider/vault/initialization/pgp.js")
                .assertKeysCanEncrypt([${JSON.stringify(HOLDER_A.armored)}], "openbao", new Date())
                .then(() => console.log(JSON.stringify([before, list()])));`;
        const printed = execFileSync("node", ["-e", script], { cwd: folder, encoding: "utf8" });
        assert.deepEqual(JSON.parse(printed), [[], ["openpgp"]]);
    });

    it("lets npm prepare it where it is unpacked, as `pulumi package add` of that folder does", () => {
        const cwd = join(folder, "node_modules/pulumi-portcullis");
        for (const from of [cwd, folder])
            execFileSync("npm", ["run", "prepare", "--prefix", cwd], { cwd: from, stdio: "pipe" });
    });

    it("holds every file that its documents link to", () => {
        const folders = new Set(files.flatMap((path) => [path, dirname(path)]));
        const missing = files
            .filter((path) => path.endsWith(".md"))
            .flatMap((page) =>
                [...readFileSync(page, "utf8").matchAll(/\]\((?![a-z]+:|#)([^)#\s]+)/g)].flatMap(
                    ([, link = ""]) => (folders.has(join(dirname(page), link)) ? [] : [`${page}: ${link}`]),
                ),
            );
        assert.deepEqual(missing, []);
    });

    it("declares every package that its build requires", () => {
        // A message of the AWS SDK quotes a call, behind a bracket.
        const script = `
            const fs = require("node:fs"), path = require("node:path"), { builtinModules } = require("node:module");
            const { dependencies, peerDependencies } = require("./package.json");
            const known = [...Object.keys({ ...dependencies, ...peerDependencies }), ...builtinModules];
            const missing = new Set();
            // Lambda's runtime provides the AWS SDK, and cpu-features is optional for ssh2.
            const inLambda = /^workloads[/]ssh[/]/;
            const ofLambda = /^(@aws-sdk[/](client-|credential-provider-ini$)|cpu-features$)/;
            for (const file of fs.readdirSync("dist", { recursive: true }).filter((each) => each.endsWith(".js"))) {
                for (const [, name] of fs.readFileSync(path.join("dist", file), "utf8").matchAll(/(?<!\\[)require\\("([^".][^"]*)"\\)/g)) {
                    const root = name.replace(/^node:/, "").split("/").slice(0, name.startsWith("@") ? 2 : 1).join("/");
                    const isOfLambda = inLambda.test(file) && ofLambda.test(root);
                    // The proxy's library only loads this for an option that we never set.
                    if (!known.includes(root) && !isOfLambda && root !== "kerberos") missing.add(root);
                }
            }
            console.log(JSON.stringify([...missing]));`;
        const installed = join(folder, "node_modules/pulumi-portcullis");
        const missing: unknown = JSON.parse(
            execFileSync("node", ["-e", script], { cwd: installed, encoding: "utf8" }),
        );
        assert.deepEqual(missing, []);
    });

    it("serves resources without loading Pulumi's SDK: another front may serve them", () => {
        const runtime = join(folder, "node_modules/pulumi-portcullis/dist/sdk/runtime.js");
        assert.doesNotMatch(readFileSync(runtime, "utf8"), /require\("@pulumi\//);
    });

    it("is required and imported", () => {
        const names = "[p.AccountMfa.name, p.outscale.Ca.name, p.pki.ClientCertificate.name]";
        const expected = JSON.stringify(["AccountMfa", "Ca", "ClientCertificate"]);
        const run = (...args: string[]): string =>
            execFileSync("node", args, { cwd: folder, encoding: "utf8" }).trim();
        assert.equal(
            run("-e", `const p = require("pulumi-portcullis"); console.log(JSON.stringify(${names}))`),
            expected,
        );
        const esm = `import * as p from "pulumi-portcullis"; console.log(JSON.stringify(${names}))`;
        assert.equal(run("--input-type=module", "-e", esm), expected);
        assert.equal(
            run(
                "-e",
                `console.log(typeof require("pulumi-portcullis/runtime").provider("outscale:Ca").create)`,
            ),
            "function",
        );
        assert.equal(
            run("-e", `console.log(require("pulumi-portcullis/policy").accessPolicies().length)`),
            "8",
        );
        assert.equal(
            run("-e", `console.log(Object.keys(require("pulumi-portcullis/kubernetes")).sort().join())`),
            "CertIssuers,GatewayTls,TrustBundle,VaultBackup,VaultMonitoring",
        );
        assert.equal(
            run("-e", `console.log(Object.keys(require("pulumi-portcullis/aws")).sort().join())`),
            "CliProfile,FederatedCredentials,SshCertificates,SshKeyRotation",
        );
        assert.equal(
            run("-e", `console.log(Object.keys(require("pulumi-portcullis/cloudhsm")).sort().join())`),
            "ApprovedOperation,HsmCluster,QuorumPolicy,readQuorumPolicy",
        );
    });

    it("loads of @pulumi/kubernetes only the classes that something declared needs: its index takes seconds", () => {
        const loaded = (script: string): unknown => {
            const tell = `process.stdout.write(JSON.stringify(Object.keys(require.cache)
                .flatMap((path) => path.split("/node_modules/@pulumi/kubernetes/")[1] ?? []).sort()));
                process.exit();`;
            // What is declared is not waited for, and its end is a complaint about that.
            const args = ["-e", `${script} ${tell}`];
            return JSON.parse(spawnSync("node", args, { cwd: folder, encoding: "utf8" }).stdout);
        };
        const subpaths = ["", "/runtime", "/vault", "/fleet", "/aws", "/cloudhsm", "/kubernetes"];
        const required = subpaths.map((path) => `require("pulumi-portcullis${path}");`).join("");
        assert.deepEqual(loaded(required), []);
        const declared = `${MOCKS} new (require("pulumi-portcullis/kubernetes").GatewayTls)("a", ${JSON.stringify(GATEWAY_ARGS)});`;
        const needed = ["apiextensions/customResource.js", "package.json", "utilities.js"];
        assert.deepEqual(loaded(declared), needed);
    });

    for (const [name, line, declare] of [
        ["aws", 7, 'new VaultCluster("a", cluster)'],
        [
            "tls",
            5,
            'new OfflineAuthority("a", { mode: "development", intermediate: {}, server: { dnsNames: ["a.b"] } })',
        ],
        ["vault", 7, 'new VaultPki("a", pki)'],
        ["kubernetes", 4, 'new GatewayTls("a", gateway)'],
        ["policy", 1, undefined],
    ] as const) {
        it(`is used without @pulumi/${name}, until something is declared that is made of it`, () => {
            const script = `
                const Module = require("node:module"), find = Module._resolveFilename;
                Module._resolveFilename = function (name, ...others) {
                    if (!/^@pulumi\\/${name}(\\/|$)/.test(name)) return find.call(this, name, ...others);
                    throw Object.assign(new Error("Cannot find module " + name), { code: "MODULE_NOT_FOUND" });
                };
                const { OfflineAuthority, VaultCluster, VaultInitialization, VaultPki } = require("pulumi-portcullis/vault");
                const { GatewayTls } = require("pulumi-portcullis/kubernetes");
                ${MOCKS}
                const kinds = [GatewayTls, OfflineAuthority, VaultCluster, VaultInitialization, VaultPki].map((kind) => typeof kind);
                const cluster = ${JSON.stringify(CLUSTER_ARGS)}, pki = ${JSON.stringify(PKI_ARGS)};
                const gateway = ${JSON.stringify(GATEWAY_ARGS)};
                cluster.tls.privateKey = require("@pulumi/pulumi").output("key");
                let said = "";
                try { ${declare ?? ""} } catch (error) { said = error.name + " " + error.code + " " + error.message; }
                process.stdout.write(JSON.stringify({ kinds, said }));
                process.exit();`;
            const { stdout, stderr } = spawnSync("node", ["-e", script], { cwd: folder, encoding: "utf8" });
            assert.notEqual(stdout, "", stderr);
            const { kinds, said } = z
                .object({ kinds: z.array(z.string()), said: z.string() })
                .parse(JSON.parse(stdout));
            assert.deepEqual(kinds, Array(5).fill("function"));
            if (declare === undefined) return;
            const remedy = `Install it beside pulumi-portcullis: npm install @pulumi/${name}@${line}.`;
            assert.match(said, /^PortcullisError InvalidConfiguration /);
            assert.ok(said.endsWith(remedy), said);
        });
    }

    it("needs @pulumi/policy for policy packs alone", () => {
        const build = join(folder, "node_modules/pulumi-portcullis/dist");
        const others = files
            .filter(
                (path) =>
                    path.endsWith(".js") && path.startsWith("dist/") && !path.startsWith("dist/policy/"),
            )
            .map((path) => join(build, "..", path));
        assert.notEqual(others.length, 0);
        for (const path of others) assert.doesNotMatch(readFileSync(path, "utf8"), /"@pulumi\/policy"/, path);
    });

    describe("runs the examples of docs/reference/topics/unit-tests.md", () => {
        const project = join(folder, "unit-tests");
        const run = useUnitTestExamples(project);

        it("with mocha", () => {
            const options = "--strict --skipLibCheck --target es2020 --module commonjs --types node,mocha";
            run("tsc", ...options.split(" "), "account.spec.ts");
            // Without `--exit`, mocha ends only if nothing is left running.
            assert.match(run("mocha", "--no-config", "account.spec.js"), /^ +3 passing/m);
        });

        it("and fails a test that waits inside `apply` with the refusal, before its time limit", () => {
            const test = `
                const { AccountMfa } = require("pulumi-portcullis");
                const { createMocks } = require("pulumi-portcullis/testing");
                it("waits", async () => {
                    await require("@pulumi/pulumi").runtime.setMocks(createMocks());
                    const key = { keyAlgorithm: "EC-P256" };
                    const { ruleIds } = new AccountMfa("account", {
                        authority: key,
                        clients: { operator: key, pipeline: key },
                        rules: { certificate: { cns: ["pipeline"] } },
                    });
                    await new Promise((resolve) => ruleIds.apply(resolve));
                }).timeout(60_000);`;
            writeFileSync(join(project, "waits.js"), test);
            const mocha = resolve("node_modules/.bin/mocha");
            const { stdout } = spawnSync(mocha, ["--no-config", "waits.js"], {
                cwd: project,
                encoding: "utf8",
            });
            assert.match(stdout, /1 failing[^]*would lock out operator[^]*await `mocks\.resolve/);
        });
    });

    it("holds the program that signs in one file, for a machine without a network", () => {
        const empty = mkdtempSync(join(folder, "offline-"));
        copyFileSync(
            join(folder, "node_modules/pulumi-portcullis/dist/sdk/cli/sign/program.js"),
            join(empty, "portcullis-sign.js"),
        );
        const args = ["root", "--common-name", "Root", "--key", "key.pem", "--out", "root.pem"];
        const signed = spawnSync(
            process.execPath,
            ["portcullis-sign.js", ...args, "--passphrase-variable", "WORDS", "--yes"],
            { cwd: empty, env: { WORDS: "purple-monkey-dishwasher-47" }, encoding: "utf8" },
        );
        assert.equal(signed.status, 0, signed.stderr);
        assert.match(readFileSync(join(empty, "root.pem"), "utf8"), /BEGIN CERTIFICATE/);
    });

    it("holds the program for snapshots in one file, small enough for a ConfigMap, that needs Node alone", () => {
        const program = join(folder, "node_modules/pulumi-portcullis/dist/sdk/cli/snapshot/program.js");
        const empty = mkdtempSync(join(folder, "empty-"));
        copyFileSync(program, join(empty, "snapshot.js"));
        // The data of a ConfigMap has 1 MiB at most. The margin gives notice before a library outgrows that.
        assert.ok(statSync(program).size < 960 * 1024, `${statSync(program).size} bytes`);
        const run = (...args: readonly string[]) =>
            spawnSync(process.execPath, ["snapshot.js", ...args], {
                cwd: empty,
                env: { AWS_EC2_METADATA_DISABLED: "true" },
                encoding: "utf8",
            });
        assert.match(run("--help").stdout, /^Usage: snapshot /);
        const place = ["--bucket", "b", "--cluster", "main", "--region", "eu-west-3"];
        const away = run("list", ...place, "--s3-endpoint", "http://127.0.0.1:1");
        assert.equal(away.status, 1);
        assert.match(away.stderr, /S3 call failed: ListObjectsV2/);
        // The terms of what is in it go with it.
        assert.match(readFileSync(program, "utf8"), /tar-stream[^]*MIT License/i);
    });

    it("has a command that says its version", () => {
        const manifest = z
            .object({ version: z.string() })
            .parse(JSON.parse(execFileSync("cat", ["package.json"], { encoding: "utf8" })));
        const main = join(folder, "node_modules/pulumi-portcullis/dist/sdk/cli/main.js");
        assert.equal(execFileSync(main, ["--version"], { encoding: "utf8" }).trim(), manifest.version);
    });
});
