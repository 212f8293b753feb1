/** What an error says stays as it was written. */
import { expect, jest, test } from "@jest/globals";
import { RunError } from "@pulumi/pulumi";
import { markUncaughtRefusals } from "../../../../provider/engine/classes/uncaught";
import { invalidInput, PortcullisError } from "../../../../provider/shared/errors";

test("keeps its message, where Pulumi's SDK would write its own properties in front", () => {
    const error = new PortcullisError({
        code: "InvalidInput",
        problem: "Invalid region.",
        remedy: "Correct it.",
    });
    error.message = `error serializing property "outputs": ${error.message}`;
    expect(error.message).toBe("Invalid region. Correct it.");
    expect(String(error)).toBe("PortcullisError: Invalid region. Correct it.");
});

test("is a RunError to Pulumi, which prints those without a stack trace", () => {
    expect(RunError.isInstance(invalidInput("region", "Invalid region.", "Correct it."))).toBe(true);
});

test("is marked once as a refusal if it ends the program, unlike a bug", () => {
    const listen = jest.spyOn(process, "prependListener").mockReturnValue(process);
    markUncaughtRefusals();
    const listeners = listen.mock.calls.map(([, listener]) => listener);
    listen.mockRestore();
    const errors = [invalidInput("region", "Invalid region.", "Correct it."), new TypeError("A bug.")];
    for (const error of errors) for (const listener of listeners) Reflect.apply(listener, process, [error]);
    expect(errors.map(({ message }) => message)).toEqual([
        "region: Invalid region. Correct it.\n(Refused by Portcullis.)",
        "A bug.",
    ]);
});
