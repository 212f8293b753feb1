/** Types of resources, as programs and stacks of releases have them: today's provider takes both, and sees no change. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { install, type Clock } from "@sinonjs/fake-timers";
import { z } from "zod";
import { provider } from "../../../sdk/runtime";
import { releasesWith } from "../../support/shared/releases/releases";

const bag = z.record(z.string(), z.unknown());
const programs = z.array(z.object({ inputs: bag, state: bag })).nonempty();
const recordForm = z.object({ at: z.string(), resources: z.record(z.string(), programs) });

describe.each(releasesWith("resources.json"))("of $name", ({ name, folder }) => {
    const text = readFileSync(join(folder, "resources.json"), "utf8");
    // No file of this repository looks as if it held a key.
    const recorded = recordForm.parse(JSON.parse(text.replaceAll("TEST KEY-----", "PRIVATE KEY-----")));

    let clock: Clock;
    beforeAll(() => {
        // Certificates are renewed by the day.
        clock = install({ now: new Date(recorded.at), toFake: ["Date"] });
    });
    afterAll(() => {
        clock.uninstall();
    });

    if (name === "0.1.0") {
        test("all twenty types are recorded, with all that can be given and with the minimum", () => {
            expect(Object.keys(recorded.resources)).toHaveLength(20);
            for (const given of Object.values(recorded.resources)) expect(given).toHaveLength(2);
        });
    }

    test.each(Object.entries(recorded.resources))("%s stays as it is", async (token, given) => {
        const served = provider(token);
        for (const { inputs, state } of given) {
            const checked = await served.check(state, inputs);
            expect(checked.failures).toEqual([]);
            // Pulumi keeps the provider's text in each state.
            const diff = await served.diff("id", { ...state, __provider: "" }, checked.inputs);
            expect(diff).toMatchObject({ changes: false, replaces: [] });
        }
    });
});
