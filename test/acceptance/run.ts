/** Runs a scenario: says what it creates, compares the account's id, takes the steps, cleans up, and reports. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { pollUntil } from "../../tools/services/shared/poll";
import type { Service } from "./options";
import type { Project, Target } from "./project";

/** A step with a reason does not run, and is reported as not checked. */
export type Step = readonly [title: string, run: () => Promise<unknown>, whyNotChecked?: string | undefined];

export interface Scenario {
    readonly service: Service;
    /** The region, and the endpoint if it is known. */
    readonly location: string;
    readonly creates: string;
    /** What stays even after a complete cleanup. */
    readonly remains: string;
    readonly project: Pick<Project, "prepare" | "destroyAll" | "listResources" | "redact">;
    readonly readAccountId: () => Promise<string>;
    /** Lists what the account has, without Pulumi's state. */
    readonly survey: () => Promise<readonly string[]>;
    /** How long the survey may still show what was deleted. */
    readonly settleMs: number;
    readonly steps: readonly Step[];
}

interface RunOptions {
    /** Only removes what an earlier run left. */
    readonly clean: boolean;
    readonly signal: AbortSignal;
    readonly print: (text: string) => void;
}

const foundSchema = z.object({ location: z.string(), items: z.array(z.string()) });

/** Returns whether nothing failed. Throws only before anything is created. */
export async function runScenario(
    scenario: Scenario,
    target: Target,
    { clean, signal, print }: RunOptions,
): Promise<boolean> {
    const { service, location, project } = scenario;
    const heading = `${target.mock ? "the mocks of " : ""}${service.toUpperCase()}, account ${target.account}, ${location}`;
    const remedy = `npm run acceptance -- ${service} --account ${target.account} --clean`;
    if (!clean)
        print(
            `On ${heading}, this test will create and then remove:\n${scenario.creates}\n${scenario.remains}\n`,
        );
    const found = await claimAccount(scenario, target, clean, remedy);
    if (!target.mock) print(`The state is in ${target.directory}. If this machine goes down, run: ${remedy}`);

    const report: string[] = [];
    const attempt = async ([title, run]: Step): Promise<boolean> => {
        print(`== ${title}`);
        try {
            await run();
            report.push(`passed       ${title}`);
            return true;
        } catch (error) {
            // Programs' output stays out of the report, which is meant to be passed on.
            print(project.redact(describeError(error)));
            report.push(`FAILED       ${title}`);
            return false;
        }
    };
    let hasPassed = true;
    const steps: readonly Step[] = [
        ["Pulumi is ready", () => project.prepare()],
        ...(clean ? [] : scenario.steps),
    ];
    for (const step of steps) {
        const reason = signal.aborted
            ? "the run was interrupted"
            : hasPassed
              ? step[2]
              : "an earlier step failed";
        if (reason === undefined) hasPassed = await attempt(step);
        else report.push(`not checked  ${step[0]}: ${reason}`);
    }

    let differences: readonly string[] = ["unknown: the account could not be read"];
    const isAsFound = async (): Promise<boolean> =>
        (differences = listDifferences(found, await scenario.survey())).length === 0;
    const isDestroyed = await attempt(["every stack is destroyed", () => project.destroyAll()]);
    const compare = () => pollUntil("nothing differs", isDestroyed ? scenario.settleMs : 0, isAsFound, 5_000);
    const isClean = (await attempt(["the account is as it was found", compare])) && isDestroyed;
    if (isClean) {
        rmSync(target.directory, { recursive: true });
        report.push(scenario.remains);
    } else {
        report.push("Left:", ...[...project.listResources(), ...differences].map((item) => `  ${item}`));
        report.push(
            target.mock
                ? "All of it ends with the mocks."
                : `The state is kept in ${target.directory}. Fix the error above, then run: ${remedy}\nUndo by hand whatever that still lists, and only then delete the folder.`,
        );
    }
    print(`\nReport for ${heading}\n${report.join("\n")}\n`);
    return hasPassed && isClean && !signal.aborted;
}

/** Refuses another account, and a second run in the same one. Returns what the account had before the test. */
async function claimAccount(
    scenario: Scenario,
    { account, directory }: Target,
    clean: boolean,
    remedy: string,
): Promise<readonly string[]> {
    const own = await scenario.readAccountId();
    if (own !== account)
        throw new Error(
            `The credentials belong to account ${own}, not ${account}. Nothing was changed. Use the spare account's credentials.`,
        );
    const file = join(directory, "found.json");
    if (clean) {
        if (!existsSync(file)) throw new Error(`No run has left a state in ${directory}.`);
        const { location, items } = foundSchema.parse(JSON.parse(readFileSync(file, "utf8")));
        if (location !== scenario.location)
            throw new Error(`That run was in ${location}. Select the same region and endpoint.`);
        return items;
    }
    if (existsSync(file))
        throw new Error(`Another run has its state in ${directory}. Once it has ended, run: ${remedy}`);
    const items = await scenario.survey();
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    writeFileSync(file, JSON.stringify({ location: scenario.location, items }), { flag: "wx" });
    return items;
}

function listDifferences(before: readonly string[], after: readonly string[]): readonly string[] {
    const added = [...after];
    const missing: string[] = [];
    for (const item of before) {
        if (added.includes(item)) added.splice(added.indexOf(item), 1);
        else missing.push(item);
    }
    return [...added.map((item) => `new: ${item}`), ...missing.map((item) => `missing: ${item}`)];
}

function describeError(error: unknown): string {
    if (!(error instanceof Error)) return String(error);
    return error.cause === undefined ? error.message : `${error.message}\n${describeError(error.cause)}`;
}
