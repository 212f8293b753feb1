/** Which capabilities a test file covers, and which tests of a sweep run for one of them. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { parseJestCounts } from "../../../../tools/check/counts";
import {
    COMPONENT_OWNERS,
    createTitlePattern,
    findCovered,
    findOwner,
} from "../../../../tools/check/coverage";

test("a file belongs to the first capability among its folders", () => {
    const paths = ["test/unit/cli/ssh/vault/a.test.ts", "test/e2e/status/vault.test.ts"];
    expect(paths.map(findOwner)).toEqual(["ssh", "shared"]);
});

test("each component has a folder components/<capability>/<its-name>, which tells its capability", () => {
    expect([...COMPONENT_OWNERS].filter(([, owner]) => owner === "shared")).toEqual([]);
    expect(COMPONENT_OWNERS.get("VaultBackup")).toBe("vault");
});

describe("a test covers", () => {
    const FILES = {
        "provider/catalogue.ts": "",
        "provider/pki/sample.ts": "",
        "examples/sample/one.ts": "new GatewayTls();",
        "test/sample/first.ts": 'import "./second";',
        "test/sample/second.ts": 'import "./first"; new HsmCluster();',
    };
    const project = process.cwd();
    let [folder, count] = ["", 0];
    const write = (path: string, text: string): void => {
        mkdirSync(dirname(path), { recursive: true });
        writeFileSync(path, text);
    };
    beforeAll(() => {
        folder = mkdtempSync(join(tmpdir(), "portcullis-coverage-"));
        process.chdir(folder);
        for (const [path, text] of Object.entries(FILES)) write(path, text);
    });
    afterAll(() => {
        process.chdir(project);
        rmSync(folder, { recursive: true });
    });

    test.each([
        [
            "its folder's capability, and those of the components it names",
            "ssh",
            "new VaultPki();",
            "ssh vault",
        ],
        ["nothing for a comment or a longer name", "ssh", "/** VaultPki */\nlet a: VaultPkiArgs;", "ssh"],
        ["nothing for a helper, in a capability's folder", "ssh", 'import "../sample/first";', "ssh"],
        ["what its helpers name", "sample", 'import "./first";', "cloudhsm shared"],
        ["the sources it imports", "sample", 'import "../../provider/pki/sample";', "pki shared"],
        ["nothing for a type", "sample", 'import type { A } from "../../provider/catalogue";', "shared"],
        ["the programs in a folder that it reads", "sample", 'list("examples/sample");', "kubernetes shared"],
        [
            "every capability with a component, if it imports the catalogue",
            "sample",
            'import "../../provider/catalogue";',
            "aws cloudhsm kubernetes outscale pki shared ssh vault",
        ],
    ])("%s", (_title, parent, text, expected) => {
        const path = `test/${parent}/${count++}.test.ts`;
        write(path, text);
        expect([...findCovered(path)].sort().join(" ")).toBe(expected);
    });
});

describe("for one capability, a sweep", () => {
    const titles = createTitlePattern(["ssh"]);

    test("runs the tests whose titles name one of its components, or none", () => {
        const kept = ["of SshCertificates", "VaultPki beside SshKeyRotation", "every gate"];
        expect([...kept, "of VaultPki", "of\nHsmCluster"].filter((title) => titles.test(title))).toEqual(
            kept,
        );
    });

    test("reports a skipped test, but not one that it has left out", () => {
        const assertionResults = ["of SshCertificates", "of VaultPki"].map((fullName) => ({
            fullName,
            status: "pending",
            failureMessages: [],
        }));
        const report = { testResults: [{ name: "a.test.ts", message: "", assertionResults }] };
        expect(parseJestCounts(report, titles).skipped).toEqual(["of SshCertificates"]);
        expect(parseJestCounts(report).skipped).toHaveLength(2);
    });
});
