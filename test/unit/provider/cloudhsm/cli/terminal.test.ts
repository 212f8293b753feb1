/** Tests that a CloudHSM CLI which exits or hangs fails the command that waits for it. */
import { expect, test } from "@jest/globals";
import { openTerminal } from "../../../../../provider/cloudhsm/cli/terminal";

const testOnLinux = process.platform === "linux" ? test : test.skip;

testOnLinux.each([
    ["exited before it answered", ["true"], 60_000],
    ["did not answer within", ["cat"], 1],
])("on Linux, the CLI %s", async (reason, command, timeoutMs) => {
    const terminal = openTerminal(command, timeoutMs);
    await expect(terminal.waitFor(/prompt/).finally(terminal.end)).rejects.toThrow(reason);
});
