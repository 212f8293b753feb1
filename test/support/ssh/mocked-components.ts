/** What suites need that deploy the SSH components under mocks. */
import { mock } from "node:test";
import { after, before } from "mocha";

export const KEYS = { user: "ec2-user", address: "public" } as const;
export const CERTIFICATES = { authorities: ["2026"], principals: ["ec2-user"], address: "public" as const };

/** Keeps the tables, which Pulumi's mocks print, out of a suite's report. Mocha's reporter has its own `console.log`. */
export function silenceTables(): void {
    before(() => {
        for (const method of ["log", "warn"] as const) mock.method(console, method, () => undefined);
    });
    after(() => {
        mock.restoreAll();
    });
}
