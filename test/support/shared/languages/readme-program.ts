/** Defines the tests that README's program must pass in every language. */
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { before, it } from "mocha";
import { z } from "zod";
import { OUTSIDE } from "../deployment";
import { assertHidden, filesBelow, linesOf } from "../secrets";
import type { LanguageProject } from "./project";
import { assertShown, readReadmeRefusal } from "../pages";

interface ReadmeProgram {
    readonly getProject: () => LanguageProject;
    /** Runs the program, and returns what Pulumi printed. Default: by the CLI and the language's host. */
    readonly run?: (operation: "preview" | "up") => Promise<string>;
    /** Adds README's rule that forgets the operator. */
    readonly forgetOperator: () => unknown;
    /** How the language spells the start of the value that the refusal offers for `protect`. */
    readonly protect?: string;
    /** How the stack's output spells a client's certificate and key. */
    readonly clientFields?: readonly [string, string];
}

const client = z.record(z.string(), z.string());
const certificatesSchema = z.strictObject({ operator: client, pipeline: client });

/** The tests depend on each other, in this order. */
export function testReadmeProgram({
    getProject,
    run = (operation) => getProject().run("pulumi", operation, ...(operation === "up" ? ["--yes"] : [])),
    forgetOperator,
    protect = "protect: [{ client",
    clientFields = ["certificatePem", "privateKeyPem"],
}: ReadmeProgram): void {
    let original: unknown;
    before(() => {
        original = getProject().readAccount();
    });

    it("closes the account to all but its clients, and keeps their keys secret", async () => {
        const project = getProject();
        const { account, secretKey } = project.emulator;
        const printed = await run("up");
        assertShown(printed, "languages", "3. Preview it");
        assert.match(printed, /\+ 16 created/);
        assert.equal(account.admits({ sourceAddress: OUTSIDE }), false);
        assert.equal(account.admits({ sourceAddress: "192.0.2.10" }), true);
        for (const fields of Object.values(await readCertificates(project))) {
            const [certificatePem = "", privateKeyPem = ""] = clientFields.map((name) => fields[name]);
            const certificate = new X509Certificate(certificatePem).raw;
            assert.equal(account.admits({ sourceAddress: OUTSIDE, certificate }), true);
            assertHidden(
                [secretKey, ...linesOf(privateKeyPem)],
                [...filesBelow(project.backend), ["the output", printed]],
            );
        }
    });

    it("previews no change afterwards", async () => {
        assert.match(await run("preview"), /Resources:\s+16 unchanged/);
    });

    it("is refused in README's words if a rule forgets the operator", async () => {
        const deployed = getProject().readAccount();
        // A project in another language has no node_modules, so the page's path is absolute.
        const refusal = readReadmeRefusal().replace("node_modules/pulumi-portcullis", process.cwd());
        await forgetOperator();
        for (const operation of ["preview", "up"] as const) {
            const printed = await run(operation).then(() => `${operation} passed`, String);
            for (const line of refusal.replace("protect: [{ client", protect).split("\n"))
                assert.ok(printed.includes(line), `"${line}" is not in:\n${printed}`);
        }
        assert.deepEqual(getProject().readAccount(), deployed);
    });

    it("restores the account on destroy", async () => {
        const destroy = () => getProject().run("pulumi", "destroy", "--yes", "--skip-preview");
        await assert.rejects(destroy(), /deletionProtection: false/);
        await getProject().run("pulumi", "state", "unprotect", "--all", "--yes");
        assert.match(await destroy(), /- 16 deleted/);
        assert.deepEqual(getProject().readAccount(), original);
    });
}

async function readCertificates(project: LanguageProject): Promise<z.infer<typeof certificatesSchema>> {
    const json = await project.run("pulumi", "stack", "output", "certificates", "--json", "--show-secrets");
    return certificatesSchema.parse(JSON.parse(json));
}
