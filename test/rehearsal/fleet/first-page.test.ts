/** Follows docs/start/fleet.md with the OUTSCALE guide's program and two emulated accounts, and holds the page's output samples. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { transformSync } from "esbuild";
import { after, before, describe, it } from "mocha";
import { parse } from "yaml";
import type { FleetDescription } from "../../../sdk/fleet/schema";
import { openFleet, type FleetPlace } from "../../support/fleet/fleet";
import { OPENING, OUTSIDE, skipWherePlain } from "../../support/shared/deployment";
import { assertShown, readBlock } from "../../support/shared/pages";
import { runPortcullis } from "../../support/shared/portcullis";

const PAGE = "docs/start/fleet.md";

describe("the first page on fleets", function () {
    this.timeout(OPENING);
    let place: FleetPlace;
    const variables: Record<string, string> = {};

    before(async function () {
        skipWherePlain(this);
        // The command validates the file.
        const { backend: _backend, ...fleet } = parse(
            readBlock(PAGE, "1. List the accounts", "yaml"),
        ) as FleetDescription;
        place = await openFleet(fleet.accounts.map(({ name }) => name));
        const source = readBlock("docs/start/outscale.md", "2. Issue the certificates", "ts");
        const { code } = transformSync(source, {
            loader: "ts",
            format: "cjs",
        });
        writeFileSync(
            join(place.workDir, "program.js"),
            `module.exports = async () => { const module = {};\n${code}};`,
        );
        const accounts = fleet.accounts.map((account) => {
            const { endpoint, caFile, region, accessKey, secretKey } =
                place.emulators.get(account.name) ?? assert.fail();
            variables[`OSC_ACCESS_KEY_${account.name.toUpperCase()}`] = accessKey;
            variables[`OSC_SECRET_KEY_${account.name.toUpperCase()}`] = secretKey;
            const config = {
                "outscale:endpoint": endpoint,
                "outscale:caFile": caFile,
                "outscale:region": region,
            };
            return { ...account, config };
        });
        place.write({ ...fleet, source: { ...fleet.source, program: "program.js" }, accounts });
    });

    after(() => (place as FleetPlace | undefined)?.close());

    async function follow(heading: string): Promise<string> {
        const words = readBlock(PAGE, heading, "sh").trim().split(" ").slice(2);
        const environment = { ...place.environment, ...variables };
        const { code, out, err } = await runPortcullis(words, { directory: place.workDir, environment });
        assert.equal(code, 0, out + err);
        return out;
    }

    it("previews both accounts, and gives each a CA without closing it", async () => {
        assertShown(await follow("2. Preview"), "fleet", "2. Preview");
        assertShown(await follow("3. Deploy"), "fleet", "3. Deploy");
        for (const { account } of place.emulators.values())
            assert.deepEqual([account.cas().length, account.admits({ sourceAddress: OUTSIDE })], [1, true]);
    });
});
