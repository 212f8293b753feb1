/** Records the warnings and notes that components print. */
import { jest } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";

/** Returns a list that grows until the next call, or until the mocks are restored. */
export function recordComponentLogs(): readonly string[] {
    const messages: string[] = [];
    for (const level of ["info", "warn"] as const)
        jest.spyOn(pulumi.log, level).mockImplementation((message) => {
            messages.push(message);
            return Promise.resolve();
        });
    return messages;
}
