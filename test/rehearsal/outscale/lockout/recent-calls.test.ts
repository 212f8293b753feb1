/** `portcullis access explain --recent-calls` on the real engine's previews, compared with what the account then does. */
import assert from "node:assert/strict";
import { renameSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import * as pulumi from "@pulumi/pulumi";
import type { AccessReport } from "../../../../cli/outscale/explain/report";
import { startOutscaleEmulator, type RunningEmulator } from "../../../../emulators/outscale";
import type { AccountMfaArgs } from "../../../../sdk";
import { quoteForShell, writeExecutable } from "../../../../tools/pulumi/launchers";
import { accountProgram, OFFICE } from "../../../support/outscale/account-program";
import {
    openDeployment,
    OPENING,
    OUTSIDE,
    skipWherePlain,
    type Deployment,
} from "../../../support/shared/deployment";
import { runPortcullis } from "../../../support/shared/portcullis";
import { failureOf } from "../../../support/shared/secrets";
import { readReleasedState } from "../../../support/status/released-states";

const CRON_JOB = "203.0.113.77";
const STRANGER = "192.0.2.99";
/** Certificates only work from the network of the cron job and of Pulumi. */
const ACCOUNT: Partial<AccountMfaArgs> = {
    rules: { certificate: { ipRanges: ["203.0.113.0/24"] } },
    protect: [{ client: "operator", sourceIp: OUTSIDE }],
};

describe("portcullis access explain --recent-calls", function () {
    this.timeout(240_000);
    let deployment: Deployment;

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        deployment = await openDeployment({ program: accountProgram(ACCOUNT) });
        // The Automation API has no option for `--json`.
        const engine = join(deployment.directory, "bin", "pulumi");
        renameSync(engine, `${engine}-plain`);
        const script = `[ "$1" = preview ] && set -- "$@" --json\nexec ${quoteForShell(`${engine}-plain`)} "$@"`;
        writeExecutable(engine, `#!/bin/sh\n${script}\n`);
        const callers = [
            [CRON_JOB, 412],
            [OFFICE, 2],
            [STRANGER, 1],
        ] as const;
        for (const [sourceAddress, count] of callers)
            for (let index = 0; index < count; index += 1)
                deployment.account.execute("ReadVms", {}, { sourceAddress, userAgent: "osc_sdk 1.5" });
    });
    after(() => deployment.close());

    async function preview(change: Partial<AccountMfaArgs>): Promise<string> {
        return (await deployment.stack.preview({ program: accountProgram({ ...ACCOUNT, ...change }) }))
            .stdout;
    }

    function explain(
        input: string,
        args: readonly string[],
        emulator: RunningEmulator = deployment.emulator,
    ) {
        const account = ["--endpoint", emulator.endpoint, "--ca-file", emulator.caFile];
        return runPortcullis(["access", "explain", "--recent-calls", "7d", ...account, ...args], {
            directory: deployment.home,
            environment: { OSC_ACCESS_KEY: emulator.accessKey, OSC_SECRET_KEY: emulator.secretKey },
            input,
        });
    }

    /** Returns the verdicts on the cron job, the office and the stranger. */
    async function findVerdicts(input: string, flag = "--preview"): Promise<unknown> {
        const { code, out, err } = await explain(input, [flag, "-", "--json"]);
        assert.deepEqual([code, err], [0, ""]);
        // The command prints exactly this type.
        const { callers = [] } = (JSON.parse(out) as AccessReport).recentCalls ?? {};
        return [CRON_JOB, OFFICE, STRANGER].map(
            (ip) => callers.find(({ address }) => address === ip)?.verdict,
        );
    }

    it("finds the callers whom the first deployment would shut out, before anything is deployed", async () => {
        const steps = await preview({});
        assert.deepEqual(await findVerdicts(steps), ["needsCertificate", "admitted", "refused"]);
        const { code, out } = await explain(steps, ["--preview", "-"]);
        assert.equal(code, 0);
        assert.doesNotMatch(out, /nobody would lose access/);
        assert.match(
            out.replaceAll(/\s+/g, " "),
            /warning 203\.0\.113\.77 made 412 calls in the last 7 days, and would now need a certificate \(R\d\)\. Key \w{20} of the root user, last on \S+ with "osc_sdk 1\.5"\./,
        );
    });

    it("does not count its own calls, and names every client of an address", async () => {
        for (const userAgent of ["curl/8", "pulumi-portcullis"])
            deployment.account.execute("ReadVms", {}, { sourceAddress: OUTSIDE, userAgent });
        const listCallers = async () =>
            (JSON.parse((await explain("", ["--json"])).out) as AccessReport).recentCalls?.callers;
        assert.deepEqual(await listCallers(), await listCallers());
        const { out } = await explain("", []);
        assert.match(out.replaceAll(/\s+/g, " "), /with "pulumi-portcullis", earlier with "curl\/8"\./);
    });

    it("warns about another account's state that has no account id", async () => {
        const { code, err } = await explain(JSON.stringify(readReleasedState("readme")), ["--state", "-"]);
        assert.equal(code, 0);
        assert.match(err, /^warning: .* has none of this stack's rules, and may be another account/);
    });

    it("finds those callers when only the default rule is left to delete, and the account then agrees", async () => {
        const { account, emulator, stack } = deployment;
        await stack.up({ program: accountProgram({ ...ACCOUNT, keepDefaultRule: true }), outputs: false });
        const exportState = async () => JSON.stringify(await stack.exportState());
        assert.deepEqual(await findVerdicts(await exportState(), "--state"), [
            "admitted",
            "admitted",
            "admitted",
        ]);
        const expected = ["needsCertificate", "admitted", "refused"];
        assert.deepEqual(await findVerdicts(await preview({})), expected);

        await stack.up({ outputs: false });
        const admitted = [CRON_JOB, OFFICE, STRANGER].filter((sourceAddress) =>
            account.admits({ sourceAddress }),
        );
        assert.deepEqual(admitted, [OFFICE]);
        // The command has no certificate, so from now on it calls from the backup address.
        emulator.faults.defaultSourceAddress = OFFICE;
        assert.deepEqual(await findVerdicts(await exportState(), "--state"), expected);
    });

    it("leaves the verdicts open if a new range is secret, and refuses another account's credentials", async () => {
        const steps = await preview({ backupIpRanges: pulumi.secret([`${STRANGER}/32`]) });
        assert.deepEqual(await findVerdicts(steps), ["undetermined", "undetermined", "undetermined"]);
        const other = await startOutscaleEmulator();
        const { code, err } = await explain(steps, ["--preview", "-"], other).finally(() => other.stop());
        assert.equal(code, 1);
        assert.match(err, /belongs to the OUTSCALE account \d{12}, but the credentials/);
    });

    it("refuses a preview that failed", async () => {
        let printed = "";
        const program = accountProgram({ ...ACCOUNT, rules: {} });
        await failureOf(deployment.stack.preview({ program, onOutput: (text) => (printed += text) }));
        const { code, err } = await explain(printed, ["--preview", "-"]);
        assert.equal(code, 1);
        assert.match(err, /is a preview that failed.*would lock out operator/s);
    });
});
