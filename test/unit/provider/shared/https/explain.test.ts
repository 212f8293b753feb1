/** The remedy for a certificate from an unknown CA. */
import { expect, test } from "@jest/globals";
import { explainFailure } from "../../../../../provider/shared/https/explain";

test.each([false, true])("names the system's store, unless only one CA is trusted (%s)", (isPinned) => {
    const failure = {
        reason: "untrustedServer",
        systemCode: undefined,
        proxy: undefined,
    } as const;
    const { remedy } = explainFailure(failure, "sso.example.org", () => ({ why: "", remedy: "", isPinned }));
    expect(remedy.includes("NODE_USE_SYSTEM_CA=1")).toBe(!isPinned);
});
