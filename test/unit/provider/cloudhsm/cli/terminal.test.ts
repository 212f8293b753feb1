/** Tests that a CloudHSM CLI which exits or hangs fails the command that waits for it. */
import { expect, test } from "@jest/globals";
import { openTerminal } from "../../../../../provider/cloudhsm/cli/terminal";

const testOnLinux = process.platform === "linux" ? test : test.skip;

testOnLinux.each([
    ['no command was sent. It printed "No HSM is configured"', ["echo", "No HSM is configured"], 60_000],
    ["did not answer within", ["cat"], 1],
])("on Linux, the CLI %s", async (reason, command, timeoutMs) => {
    const terminal = openTerminal(command, timeoutMs);
    await expect(terminal.waitFor(/prompt/).finally(terminal.end)).rejects.toThrow(reason);
});

testOnLinux("on Linux, the output is not shown once something was typed", async () => {
    const terminal = openTerminal(["head", "-n", "1"], 60_000);
    const message = await terminal
        .type("hunter2", /prompt/)
        .catch(String)
        .finally(terminal.end);
    expect(message).toContain("exited before it answered");
    expect(message).not.toContain("hunter2");
});
