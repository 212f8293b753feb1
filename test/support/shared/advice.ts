/** Lets a test that goes through all components, resources or commands tell a contributor what to edit. */

/** Runs the assertions. If one fails, the error begins with the advice, and has the failure as its cause. */
export function withAdvice(advice: string, assertions: () => void): void {
    try {
        assertions();
    } catch (cause) {
        throw new Error(advice, { cause });
    }
}
