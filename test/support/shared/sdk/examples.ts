/** The TypeScript examples, and their compilation by the ts-node of Pulumi's SDK. */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { BACKUP_CONFIG } from "../backup-address";
import { writeExampleFiles } from "../languages/example-files";

/** The folders of examples/ that have a program or a policy pack. */
export const EXAMPLES = readdirSync("examples").filter((name) => existsSync(`examples/${name}/index.ts`));

/**
 * Registers ts-node with the settings of the SDK's runner, which can only run one program in a process. TypeScript 6
 * needs `rootDir` only here, where the programs are not in the working directory.
 */
const SCRIPT = `
const { existsSync, readFileSync, readdirSync } = require("node:fs"), { resolve } = require("node:path");
const { typeScriptRequireStrings, loadTypeScriptCompilerOptions } = require("@pulumi/pulumi/tsutils");
const { tsnodeRequire, typescriptRequire } = typeScriptRequireStrings();
const defaults = { target: "ES2020", module: "nodenext", moduleResolution: "nodenext", rootDir: "." };
const { compile } = require(tsnodeRequire).register({
    compiler: typescriptRequire,
    cache: false,
    skipProject: !existsSync("tsconfig.json"),
    compilerOptions: { ...defaults, ...loadTypeScriptCompilerOptions("tsconfig.json") },
});
const { deploy } = require("pulumi-portcullis/testing");
(async () => {
    for (const name of readdirSync("examples", { recursive: true }).filter((each) => each.endsWith(".ts"))) {
        const file = resolve("examples", name);
        if (name.startsWith("reference/")) await deploy(() => require(file), { config: ${JSON.stringify(BACKUP_CONFIG)} });
        else compile(readFileSync(file, "utf8"), file);
        console.log("passed " + name);
    }
})();`;

/**
 * Copies the examples into a project, and checks their types there. Also deploys the reference's programs, under the
 * package's mocks, because their addresses are made up. Throws at the first error, and returns the files that passed.
 */
export async function checkExamplesIn(project: string): Promise<string[]> {
    cpSync("examples", join(project, "examples"), { recursive: true });
    await writeExampleFiles(project);
    const env = { INTERMEDIATE_PASSPHRASE: "purple-monkey-dishwasher", AWS_EC2_METADATA_DISABLED: "true" };
    const printed = execFileSync(process.execPath, [], {
        cwd: project,
        env,
        input: SCRIPT,
        encoding: "utf8",
        stdio: "pipe",
    });
    return printed.match(/(?<=^passed ).*/gm) ?? [];
}
