/** `npm run quickstart credentials`, run once. */
import assert from "node:assert/strict";
import { createServer } from "node:http";
import { describe, it } from "mocha";
import { listen } from "../../../emulators/shared/listening";
import { findPulumi } from "../../../tools/pulumi/cli";
import { OPENING } from "../../support/shared/deployment";
import { assertTidy, runQuickstart } from "../../support/shared/quickstart";

describe("the quickstart of AWS credentials", function () {
    this.timeout(OPENING);

    it("shows who signs in for a role and who may not, also behind a proxy", async () => {
        await findPulumi();
        // It lets nobody through: nothing of this leaves the machine.
        const proxy = await listen(createServer((_request, response) => response.writeHead(502).end()));
        const address = `http://127.0.0.1:${proxy.port}`;
        const names = ["HTTP_PROXY", "HTTPS_PROXY", "http_proxy", "https_proxy"];
        const environment = Object.fromEntries(names.map((name) => [name, address]));
        const run = await runQuickstart(["credentials"], { environment }).finally(proxy.close);
        assertTidy(run);
        assert.match(run.printed, /assumed-role\/deployer\/ada\n {2}for (59|60) minutes/);
        assert.match(run.printed, /Grace[^]*does not list\s+arn:aws:iam::123456789012:role\/deployer/);
    });
});
