/** Reads the program, the edits, the commands and the output samples of the first AWS page. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { compileFunction } from "node:vm";
import { transformSync } from "esbuild";
import type { FederatedCredentialsArgs, FederatedRoleArgs, OidcTrustArgs } from "../../../../sdk/aws";

const PAGE = "docs/start/aws.md";

export const STEPS = {
    create: "Give GitHub Actions a role",
    typo: "Make a typo",
    adopt: "2. Adopt the role",
    finish: "3. Remove `adopt`",
    declare: "4. Declare what is missing",
} as const;

export type Step = keyof typeof STEPS;

/** The arguments of the page's FederatedCredentials. */
export type PageArgs = FederatedCredentialsArgs & { oidc: OidcTrustArgs };

/** Returns the last block of this language in a step. */
export function readBlock(step: Step, language: string): string {
    const section = readFileSync(PAGE, "utf8")
        .split(/^#+ /m)
        .find((text) => text.startsWith(`${STEPS[step]}\n`));
    const block = section?.match(new RegExp(`(?<=^\`{3}${language}\n)[^]*?(?=\n\`{3}$)`, "gm"))?.at(-1);
    return block ?? assert.fail(`"${STEPS[step]}" in ${PAGE} has no ${language} block.`);
}

/** Runs the page's program after the edits of these steps. */
export function readArgs(...steps: readonly Step[]): PageArgs {
    const source = steps.map((step) => readBlock(step, "diff")).reduce(applyDiff, readBlock("create", "ts"));
    let found: PageArgs | undefined;
    function FederatedCredentials(name: string, args: PageArgs): void {
        assert.equal(name, "github");
        found = args;
    }
    const load = (path: string) => (path === "pulumi-portcullis/aws" ? { FederatedCredentials } : {});
    const { code } = transformSync(source, { loader: "ts", format: "cjs" });
    Reflect.apply(compileFunction(code, ["require"]), undefined, [load]);
    return found ?? assert.fail(`${PAGE} declares no FederatedCredentials.`);
}

export function withRole(args: PageArgs, role: FederatedRoleArgs): PageArgs {
    return { ...args, roles: { deploy: { ...args.roles.deploy, ...role } } };
}

function applyDiff(source: string, diff: string): string {
    const readSide = (otherSign: string) =>
        diff
            .split("\n")
            .filter((line) => !line.startsWith(otherSign))
            .map((line) => `${line.slice(1)}\n`)
            .join("");
    assert.ok(source.includes(readSide("+")), `This edit does not fit the program:\n${diff}`);
    return source.replace(readSide("+"), readSide("-"));
}

/** Ignores how lines are indented and wrapped. `…` stands for what a text leaves out. */
export function assertSays(printed: string, ...texts: readonly string[]): void {
    const squeeze = (text: string) => text.replaceAll(/\s+/g, " ").trim();
    for (const part of texts.flatMap((text) => text.split("…")))
        assert.ok(squeeze(printed).includes(squeeze(part)), `"${part}" is not in:\n${printed}`);
}
