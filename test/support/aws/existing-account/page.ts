/** Reads the program, the edits and the commands of the first AWS page, and of the page on adoption. */
import assert from "node:assert/strict";
import type { FederatedCredentialsArgs, FederatedRoleArgs, OidcTrustArgs } from "../../../../sdk/aws";
import { applyDiff, listBlocks, runSource } from "../../shared/pages";

const PAGE = "docs/start/aws.md";
const ADOPTION_PAGE = "docs/reference/topics/aws-adoption.md";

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
    const page = step === "create" || step === "typo" ? PAGE : ADOPTION_PAGE;
    const block = listBlocks(page)
        .filter((each) => each.heading === STEPS[step] && each.language === language)
        .at(-1)
        ?.code.trimEnd();
    return block ?? assert.fail(`"${STEPS[step]}" in ${page} has no ${language} block.`);
}

/** Runs the page's program after the edits of these steps. */
export function readArgs(...steps: readonly Step[]): PageArgs {
    const source = steps.map((step) => readBlock(step, "diff")).reduce(applyDiff, readBlock("create", "ts"));
    let found: PageArgs | undefined;
    function FederatedCredentials(name: string, args: PageArgs): void {
        assert.equal(name, "github");
        found = args;
    }
    runSource(source, { FederatedCredentials });
    return found ?? assert.fail(`${PAGE} declares no FederatedCredentials.`);
}

export function withRole(args: PageArgs, role: FederatedRoleArgs): PageArgs {
    return { ...args, roles: { deploy: { ...args.roles.deploy, ...role } } };
}
