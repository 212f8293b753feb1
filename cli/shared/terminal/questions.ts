/** Prompts the user on the terminal. Piped input is never accepted as an answer. */
import { PortcullisError } from "../../../provider/shared/errors";
import { invalidFlagError } from "../files";
import { askOnTerminal } from "./terminal";

/**
 * Asks a question on the terminal. A hidden answer is not echoed.
 * @param remedy a sentence that tells the user what to do without a terminal
 * @throws PortcullisError `InvalidConfiguration` if there is no terminal, or the question is not answered
 */
export async function ask(question: string, isHidden: boolean, remedy: string): Promise<string> {
    const answer = await askOnTerminal(question, isHidden).catch((error: unknown) => {
        throw promptError("There is no terminal to ask in.", remedy, error);
    });
    if (answer === undefined) throw promptError("The question was not answered.", "Run the command again.");
    return answer;
}

/** Asks the user to type "yes", unless `--yes` was passed. @throws PortcullisError for any other answer, or none */
export async function confirmSigning(hasYesFlag: boolean): Promise<void> {
    if (hasYesFlag) return;
    const answer = await ask('Type "yes" to sign: ', false, "Review what is to be signed, and use --yes.");
    if (answer.trim() === "yes") return;
    const problem = "Nothing was signed: the answer was not yes.";
    throw invalidFlagError("--yes", problem, "Run the command again to sign.");
}

function promptError(problem: string, remedy: string, cause?: unknown): PortcullisError {
    return new PortcullisError({ code: "InvalidConfiguration", problem, remedy, cause });
}
