/** The version of cert-manager that CertIssuers installs by default. */
import { readFileSync } from "node:fs";
import { expect, test } from "@jest/globals";
import { DEFAULT_VERSION } from "../../../../../components/kubernetes/cert-issuers/cert-manager-settings";
import { CERT_MANAGER_VERSION } from "../../../../../tools/services/kubernetes/cert-manager";

test("the default version is the one that the tests run", () => {
    expect(DEFAULT_VERSION).toBe(`v${CERT_MANAGER_VERSION}`);
    expect(readFileSync("tools/services/kubernetes/cert-manager/programs/go.mod", "utf8")).toContain(
        `github.com/cert-manager/cert-manager ${DEFAULT_VERSION}\n`,
    );
});
