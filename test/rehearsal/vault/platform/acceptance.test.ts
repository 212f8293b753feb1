/** `npm run acceptance -- aws`, by a user whose credentials lead to another mock. */
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { buildAwsIsolationEnvironment } from "../../../../tools/pulumi/aws-isolation";
import { startAwsMock, type AwsMock } from "../../../../tools/services/aws/mock";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { putAwsCli } from "../../../support/aws/aws-cli";
import { ACCEPTANCE_LIMIT, runAcceptance } from "../../../support/shared/acceptance";
import { requireProviders } from "../../../support/shared/providers";
import { findPrograms } from "../../../support/vault/rehearsal/programs";

describe("the acceptance test for AWS", function () {
    this.timeout(ACCEPTANCE_LIMIT);
    let usersAccount: AwsMock;
    let folder: string;

    before(async function () {
        folder = mkdtempSync(join(tmpdir(), "portcullis-user-"));
        await putAwsCli(this, folder);
        await requireProviders(this, "aws", "vault", "tls");
        usersAccount = await startAwsMock((await findPrograms(this)).moto);
    });
    after(async () => {
        // It is unset if the suite was skipped.
        await (usersAccount as AwsMock | undefined)?.end();
        rmSync(folder, { recursive: true });
    });

    async function run(...args: string[]) {
        const environment = {
            ...buildAwsIsolationEnvironment({ standIns: [], awsMock: usersAccount.environment }, {}),
            PATH: [folder, process.env.PATH].join(delimiter),
        };
        const earlier = usersAccount.calls.length;
        const result = await runAcceptance(["aws", ...args], { environment });
        return { ...result, calls: usersAccount.calls.slice(earlier).map(({ action }) => action) };
    }

    it("refuses an id that is not the credentials' own", async () => {
        const { code, stderr, calls } = await run("--account", "999999999999");
        assert.match(stderr, /belong to account 123456789012, not 999999999999/);
        assert.deepEqual([code, calls], [2, ["GetCallerIdentity"]]);
    });

    it("passes on its own mocks without an id, and says what they cannot show", async () => {
        const { code, stdout, stderr, calls } = await run();
        assert.equal(code, 0, stdout + stderr);
        assert.deepEqual(calls, []);
        assert.match(stdout, /^Report for the mocks of AWS/m);
        assert.deepEqual(stdout.match(/(?<=^not checked .*: ).*/gm), [
            "the mocks evaluate no alarms",
            "the mocks' nodes are switched off before it",
        ]);
    });
});
