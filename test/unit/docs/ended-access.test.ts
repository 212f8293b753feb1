/** Checks that every way to end access has a case of the promise, and that such a case can fail. */
import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import { assertAccessEnds, type Removal } from "../../support/ended-access/suite";
import { proseOf } from "../../support/shared/pages";

test("each row for leavers, and each leaked credential, has a case against the service", () => {
    const [, table = ""] =
        /^## Remove a leaver everywhere$([^]*?)^#/m.exec(proseOf("docs/operate/stacks.md")) ?? [];
    const rows = [...table.matchAll(/^\| \[?([^\]|]+?)(?:\]\S+)? +\|/gm)].slice(2).map(([, cell]) => cell);
    const headings = proseOf("docs/emergency/leaked.md").match(/(?<=^##+ ).*/gm) ?? [];
    const others = ["A key of Vault's PKI", "Give Vault the CRLs", "Check the result"];
    const cases = readdirSync("test", { recursive: true, encoding: "utf8" })
        .filter((path) => /^(e2e|integration|rehearsal|support)\/.*\.ts$/.test(path))
        .map((path) => readFileSync(`test/${path}`, "utf8"))
        .filter((text) => text.includes("covers") || text.includes("assertAccessEnds"))
        .join("");
    const names = [...rows, ...headings.filter((heading) => !others.includes(heading))];
    expect(names.length).toBeGreaterThan(20);
    expect(names.filter((name) => !cases.includes(`"${name}"`))).toEqual([]);
});

describe("a case", () => {
    /** A service that works as promised, unless `change` replaces a part. */
    function check(change: (service: typeof HEALTHY) => Partial<Removal> = () => ({})) {
        const service = { ...HEALTHY };
        return assertAccessEnds({
            covers: "A key",
            holder: {
                signsIn: () => Promise.resolve(service.signsIn),
                keepsAccess: () => Promise.resolve(service.hasSession),
                listed: /ada/,
            },
            steps: [
                () =>
                    service.isUp
                        ? Promise.resolve((service.signsIn = false))
                        : Promise.reject(new Error("down")),
            ],
            wait: () => Promise.resolve((service.hasSession = false)),
            carryOn: () => Promise.resolve(),
            readStatus: () => Promise.resolve(service.signsIn ? "ada" : "nobody"),
            ...change(service),
        });
    }
    const HEALTHY = { signsIn: true, hasSession: true, isUp: true };
    const nothing = () => Promise.resolve();
    const stop = (service: typeof HEALTHY) => ({
        begin: () => Promise.resolve((service.isUp = false)),
        end: () => Promise.resolve((service.isUp = true)),
    });

    test("passes if access ends, also once a failed step is repeated", async () => {
        await expect(check()).resolves.toBeUndefined();
        await expect(check((service) => ({ outage: stop(service) }))).resolves.toBeUndefined();
    });

    test.each<[string, Parameters<typeof check>[0]]>([
        ["still signs in at the time", () => ({ steps: [nothing] })],
        ["what was kept still works", () => ({ wait: nothing })],
        [
            "still signs in after the jobs",
            (service) => ({ carryOn: () => Promise.resolve((service.signsIn = true)) }),
        ],
        ["the status is silent", () => ({ readStatus: () => Promise.resolve("nobody") })],
        ["no step needed the part", () => ({ outage: { begin: nothing, end: nothing } })],
        [
            "once the jobs have reached that part",
            (service) => ({
                outage: {
                    begin: nothing,
                    end: () => Promise.resolve((service.signsIn = true)),
                    isTolerated: true,
                },
            }),
        ],
    ])("fails with: %s", async (message, change) => {
        await expect(check(change)).rejects.toThrow(message);
    });
});
