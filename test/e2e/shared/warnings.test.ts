/** The memory of warnings on the real engine: with saved plans, a refresh, a rename, and in `portcullis status`. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { it } from "mocha";
import { assessStack } from "../../../cli/status/assess";
import { formatReport } from "../../../cli/status/text";
import { Component } from "../../../components/shared/component";
import { warn } from "../../../components/shared/pulumi/warn";
import { parseStateDetails } from "../../../provider/engine/state/exported-state";
import { pki } from "../../../sdk";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type RunResult } from "../../../tools/pulumi/engine";
import { changesOf, OPENING, skipWherePlain } from "../../support/shared/deployment";

/** Warns once its child exists, and so not in a first preview. */
class Speaker extends Component {
    constructor(name: string, texts: readonly string[]) {
        super({ type: "portcullis:index:Speaker" }, name, { aliases: [{ name: "first" }] });
        const args = { commonName: "Child", keyAlgorithm: "EC-P256" } as const;
        const { certificatePem } = new pki.CertificateAuthority(`${name}-ca`, args, { parent: this });
        certificatePem.apply(() => {
            for (const text of texts) warn(`Unwise: ${text}`, this);
        });
        this.registerOutputs({ name: "speaker" });
    }
}

const listWarnings = ({ diagnostics }: RunResult): string[] =>
    diagnostics.flatMap(({ message }) => /Unwise: (\w+)/.exec(message)?.[1] ?? []);

it("a warning shows once on the real engine, and `status` lists it afterwards", async function () {
    skipWherePlain(this);
    this.timeout(OPENING);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-warnings-"));
    const saying = (texts: readonly string[], name = "first") => ({
        program: () => Promise.resolve({ urn: new Speaker(name, texts).urn }),
    });
    try {
        const [workDir, cli] = [resolve(__dirname, "..", "..", ".."), await findPulumi()];
        const options = { project: "warnings", stack: "test", directory, workDir, cli };
        const stack = await openStack({ ...options, ...saying([]) });
        assert.deepEqual(listWarnings(await stack.up(saying(["a"]))), ["a"]);

        const planned = { ...saying(["a", "b"]), plan: join(directory, "plan.json") };
        assert.deepEqual(listWarnings(await stack.preview(planned)), ["b"]);
        assert.deepEqual(listWarnings(await stack.up(planned)), ["b"]);

        assert.deepEqual(changesOf(await stack.refresh()), {});
        const unchanged = await stack.preview({ ...saying(["a", "b"]), diff: true, expectNoChanges: true });
        assert.doesNotMatch(unchanged.stdout, /Unwise|deployedAs/);
        assert.deepEqual(listWarnings(await stack.up(saying(["b"], "second"))), []);

        const now = new Date();
        const state = parseStateDetails(JSON.stringify(await stack.exportState()), "state.json");
        const report = assessStack(state, { now, until: now });
        assert.deepEqual(report.warnings, [{ component: "second", text: "Unwise: b" }]);
        assert.equal(report.state, assessStack({ ...state, outputs: new Map() }, { now, until: now }).state);
        assert.match(formatReport(report), /warnings about the program.*:\n {2}second: Unwise: b\n/);
    } finally {
        rmSync(directory, { recursive: true, force: true });
    }
});
