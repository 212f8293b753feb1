/** How often AccountMfa stores each key and certificate. The engine rewrites the whole state at every step. */
import { describe, expect, it } from "@jest/globals";
import { revealSecrets } from "../../../../../sdk/testing/values";
import { EC } from "../../../../support/outscale/account-program";
import { deployAccount, useCalendar, type Account } from "../../../provider/outscale/certificates/account";

const passDays = useCalendar();
const clients = { operator: EC, ci: EC };

/** Returns the number of copies in each resource of the component that has any. */
function countCopies({ state }: Account, pem: unknown): Record<string, number> {
    const counts = state.resources
        .filter(({ name }) => name.startsWith("account"))
        .map(({ name, checkedInputs, outputs }) => {
            const stored = JSON.stringify(revealSecrets({ checkedInputs, outputs }));
            return [name, stored.split(JSON.stringify(pem)).length - 1] as const;
        });
    return Object.fromEntries(counts.filter(([, count]) => count > 0));
}

function readAuthorityPem({ state }: Account): unknown {
    return state.resources.find(({ name }) => name === "account-authority-1")?.outputs.certificatePem;
}

function expectSingleCopies(account: Account): void {
    const { certificatePem, privateKeyPem } = account.take("ci");
    expect(countCopies(account, privateKeyPem)).toEqual({ "account-client-ci": 1 });
    // The final proof and the last finished deployment must remember a certificate after its client has replaced it.
    expect(countCopies(account, certificatePem)).toEqual({
        "account-client-ci": 1,
        "account-settled": 2,
        account: 1,
    });
    const holders = Object.keys(countCopies(account, readAuthorityPem(account)));
    expect(holders).toContain("account-authority-1");
    expect(holders.filter((name) => name.includes("-client-"))).toEqual([]);
}

describe("a client", () => {
    it("stores its key and its certificate once, and the CA's certificate not at all", async () => {
        const account = await deployAccount({ clients });
        expectSingleCopies(account);
        const first = account.take("ci");
        passDays(340);
        await account.deploy();
        expect(account.take("ci")).not.toEqual(first);
        expectSingleCopies(account);
    });

    it("that an older release has stored with copies is unchanged until its renewal, which drops them", async () => {
        const account = await deployAccount({ clients });
        const first = account.take("ci");
        const authorityCertificatePem = readAuthorityPem(account);
        const resources = account.state.resources.map((resource) => {
            if (!resource.name.includes("-client-")) return resource;
            const { certificatePem, privateKeyPem, notAfter } = resource.outputs;
            const credentials = [{ certificatePem, privateKeyPem, notAfter }];
            return {
                ...resource,
                checkedInputs: { ...resource.checkedInputs, authorityCertificatePem },
                outputs: { ...resource.outputs, authorityCertificatePem, credentials },
            };
        });
        account.state = { ...account.state, resources };
        expect((await account.preview()).changed).toEqual([]);
        await account.deploy();
        expect(account.take("ci")).toEqual(first);
        passDays(340);
        await account.deploy();
        expectSingleCopies(account);
    });
});
