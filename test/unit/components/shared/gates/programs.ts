/** A program for each gate, and a way to try changes of it. */
import assert from "node:assert/strict";
import { afterAll, beforeAll, jest } from "@jest/globals";
import type * as pulumi from "@pulumi/pulumi";
import { deploy, type TestStack } from "../../../../../sdk/testing";
import { classOf } from "../declare";
import { BASE_ARGS, loadFiles, type Kind } from "../../../../support/shared/components/gate-arguments";

export * from "../../../../support/shared/components/gate-arguments";

export type Program = () => void;
/** All programs but the last are deployed in turn. The last is the change. */
export type PullRequest = readonly [title: string, ...programs: Program[]];
export type Changes = object | (() => object);

export function useGates(): void {
    beforeAll(async () => {
        for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
        await loadFiles();
    }, 60_000);
    afterAll(() => void jest.restoreAllMocks());
}

export function declare(
    kind: Kind,
    changes: Changes = {},
    name = "gate",
    opts: pulumi.ComponentResourceOptions = {},
): Program {
    return () => {
        const changed = typeof changes === "function" ? (changes as () => object)() : changes;
        new (classOf(kind))(name, { ...BASE_ARGS[kind](), ...changed }, opts);
    };
}

export function together(...programs: readonly Program[]): Program {
    return () => {
        for (const program of programs) program();
    };
}

export interface Outcome {
    readonly verdict: "refused" | "warned" | "passed";
    /** The refusal, or else the tables and warnings. */
    readonly text: string;
}

/** The notes and warnings that these programs always get, whatever changes. */
const STANDING_WARNINGS =
    /no certificate for Vault|not signed|is active|certificate request|Register at least|maintained|the audit log stays/;

export async function tryChange(stack: TestStack, program: Program): Promise<Outcome> {
    try {
        const preview = await stack.preview(program);
        const warnings = preview.warnings.filter((warning) => !STANDING_WARNINGS.test(warning));
        return {
            verdict: warnings.length > 0 ? "warned" : "passed",
            text: [...preview.messages.filter((note) => !STANDING_WARNINGS.test(note)), ...warnings].join(
                "\n",
            ),
        };
    } catch (error) {
        return { verdict: "refused", text: String(error) };
    }
}

export async function tryPullRequest(...programs: readonly Program[]): Promise<Outcome> {
    const [first, last] = [programs[0], programs.at(-1)];
    assert.ok(first && last);
    const stack = await deploy(first);
    for (const program of programs.slice(1, -1)) await stack.update(program);
    return tryChange(stack, last);
}

export function findToken({ text }: Pick<Outcome, "text">): string {
    return /allowLockout: "(.+?)"/.exec(text)?.[1] ?? assert.fail(text);
}
