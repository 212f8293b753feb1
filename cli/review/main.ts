/** Runs `portcullis review` without loading the other commands, which would take longer than the review. */
import { Command } from "commander";
import { runCommandLine } from "../shared/command-line";
import { createReviewCommand } from "./command";

export async function runReviewProgram(): Promise<void> {
    await runCommandLine(new Command("portcullis").addCommand(createReviewCommand()));
}
