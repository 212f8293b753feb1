/** Runs the worked example of docs/concepts/lockouts.md, and compares its samples with what is printed. */
import { expect, test } from "@jest/globals";
import { FederatedCredentials } from "../../../sdk/aws";
import { deploy, type Program, type TestStack } from "../../../sdk/testing";
import { applyDiff, assertSays, readBlock, runSource } from "../../support/shared/pages";

const PAGE = "docs/concepts/lockouts.md";

/** Applies one of the page's edits to the program. */
function applyEdit(source: string, heading: string, index = 0): string {
    return applyDiff(source, readBlock(PAGE, heading, "diff", index));
}

function compileProgram(source: string): Program {
    return () => {
        runSource(source, { FederatedCredentials });
    };
}

/** Previews and deploys a change, as `pulumi up` does. */
async function runUp(stack: TestStack, source: string) {
    const { messages, warnings } = await stack.preview(compileProgram(source));
    await stack.update(compileProgram(source));
    return { table: messages.join("\n"), warnings: warnings.join("\n") };
}

const first = readBlock(PAGE, "An example", "ts");
const passing = applyEdit(first, "A change that passes");
const refused = applyEdit(passing, "A change that is refused");

test("the change of the unprotected role passes, with its table", async () => {
    const { table, warnings } = await runUp(await deploy(compileProgram(first)), passing);
    assertSays(table, readBlock(PAGE, "A change that passes", "text"));
    expect(warnings).toBe("");
});

test("the change of the protected role is refused", async () => {
    const stack = await deploy(compileProgram(passing));
    const refusal = await stack.update(compileProgram(refused)).then(() => "It was deployed.", String);
    assertSays(refusal, readBlock(PAGE, "A change that is refused", "text"));
});

test("two deployments lead to the program that was refused", async () => {
    const stack = await deploy(compileProgram(passing));
    let source = passing;
    for (const step of [0, 1]) {
        source = applyEdit(source, "The safe way", step);
        const { table, warnings } = await runUp(stack, source);
        assertSays(table, readBlock(PAGE, "The safe way", "text", step));
        expect(warnings).toBe("");
    }
    expect(source).toBe(refused);
});

test("the refusal's value confirms the change, and gets a warning if it stays", async () => {
    const stack = await deploy(compileProgram(passing));
    const confirmed = applyEdit(refused, "If you mean it");
    assertSays((await runUp(stack, confirmed)).warnings, readBlock(PAGE, "If you mean it", "text"));
    expect((await runUp(stack, confirmed)).warnings).toContain("confirms no lock-out");
    expect((await runUp(stack, refused)).warnings).toBe("");
});

test("without `protect`, the refused change passes", async () => {
    const unprotect = (source: string) => source.replace(/^ *protect: .*\n/m, "");
    const stack = await deploy(compileProgram(unprotect(passing)));
    await runUp(stack, unprotect(refused));
    expect(stack.admits("github", { subject: "repo:example/shop:ref:refs/heads/main" })).toBe(false);
});

test("a wrong name that was deployed counts as access", async () => {
    const misname = (source: string) => source.replace(":production", ":live");
    const stack = await deploy(compileProgram(passing));
    await runUp(stack, misname(applyEdit(passing, "The safe way")));
    await runUp(stack, misname(refused));
    expect(stack.admits("github", { role: "shop", subject: "repo:example/shop:ref:refs/heads/main" })).toBe(
        false,
    );
});
