/** Defines `portcullis plugin`, which edits Pulumi.yaml so that a project uses this package's provider plugin. */
import { existsSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { Command } from "commander";
import { findCopy, findStableLink } from "../../provider/engine/installation/copies";
import { PortcullisError } from "../../provider/shared/errors";
import { readFileBytes } from "../../provider/shared/input/file-text";
import { decodeLines, encodeLike } from "../../provider/shared/input/encoding";
import { LIMITS } from "../../provider/shared/input/limits";
import { printJson } from "../shared/json";
import { ask } from "../shared/terminal/questions";
import { withExamples } from "../shared/help";
import { locatePage } from "../../provider/shared/manual";
import { enablePlugin } from "./project-file";

const PACKAGE_PATH = join("node_modules", "pulumi-portcullis");

export function pluginCommand(): Command {
    const command = new Command("plugin")
        .summary("enable detailed previews and `pulumi import`")
        .description(
            "Use the package's Pulumi plugin for the resources of this project: previews then show exactly what changes, and `pulumi import` works. Changes only Pulumi.yaml.",
        )
        .option("--yes", "do not ask")
        .option("--json", 'print JSON: { "changed": true }')
        .action(runPlugin);
    return withExamples(command, "portcullis plugin");
}

async function runPlugin({ yes = false, json = false }: { yes?: boolean; json?: boolean }): Promise<void> {
    const printResult = (changed: boolean, text: string): void => {
        if (json) printJson({ changed });
        else console.log(text);
    };
    const projectFolder = findUpwards(process.cwd(), "Pulumi.yaml");
    if (projectFolder === undefined)
        throw configurationError(
            `No Pulumi.yaml found in ${process.cwd()} or above it.`,
            "Run this in the folder of a Pulumi project.",
        );
    const copy = findCopy(projectFolder);
    const packageFolder = copy && findStableLink(projectFolder, copy);
    if (packageFolder === undefined) {
        throw configurationError(
            `${PACKAGE_PATH} is not installed for the project in ${projectFolder}.`,
            `Add it to the project's own dependencies, as ${locatePage("docs/start/install.md")} describes.`,
        );
    }
    const file = join(projectFolder, "Pulumi.yaml");
    const bytes = readFileBytes(file, LIMITS.yaml);
    const text = decodeLines(bytes, `The file ${file}`);
    const relativePackagePath = relative(projectFolder, packageFolder).replaceAll("\\", "/");
    const updatedText = enablePlugin(text, relativePackagePath);
    if (updatedText === text) {
        printResult(false, "This project already uses the plugin.");
        return;
    }
    // The warning goes to standard error, so that it does not mix with the JSON output.
    console.error(
        "The next `pulumi up` migrates the stack, and changes nothing else. After that, earlier versions of pulumi-portcullis cannot use the stack: they would create all resources again. To undo the change, keep this version and remove `portcullis:plugin` from Pulumi.yaml.",
    );
    const answer = yes ? "yes" : await ask('Type "yes" to continue: ', false, "Use --yes.");
    if (answer.trim() !== "yes") {
        printResult(false, "Nothing was changed.");
        return;
    }
    writeFileSync(file, encodeLike(updatedText, bytes));
    printResult(true, "Changed Pulumi.yaml. Next: pulumi preview");
}

/** Returns the nearest folder that contains `path`, searching from `folder` upwards. */
function findUpwards(folder: string, path: string): string | undefined {
    if (existsSync(join(folder, path))) return folder;
    const parent = dirname(folder);
    return parent === folder ? undefined : findUpwards(parent, path);
}

function configurationError(problem: string, remedy: string): PortcullisError {
    return new PortcullisError({ code: "InvalidConfiguration", problem, remedy });
}
