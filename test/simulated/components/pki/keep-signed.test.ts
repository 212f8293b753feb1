/** `keepSigned`: a certificate that was deployed cannot go missing unnoticed. */
import { afterEach, beforeEach, describe, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { deploy } from "../../../../sdk/testing";
import { OfflineAuthority, VaultPki, type SignedArgs, type SignedIssuerArgs } from "../../../../sdk/vault";
import { certified, makeTiers } from "../../../support/pki/tiers";

let warnings: string[];
beforeEach(() => {
    warnings = [];
    jest.spyOn(console, "log").mockReturnValue();
    jest.spyOn(pulumi.log, "warn").mockImplementation((text) => Promise.resolve(void warnings.push(text)));
});
afterEach(() => void jest.restoreAllMocks());

const findMissing = (error: unknown): readonly string[] =>
    String(error).match(/signed\.\w+(?=: The certificate is missing, but the last deployment had it)/g) ?? [];

describe("OfflineAuthority", () => {
    async function deploySigned() {
        const tiers = await makeTiers();
        const program = (signed: SignedArgs, keepSigned?: boolean) => () => {
            const server = { dnsNames: ["vault.example.org"] };
            const intermediate = { request: tiers.intermediate.request };
            const args = { intermediate, server, signed, ...(keepSigned !== undefined && { keepSigned }) };
            return { request: new OfflineAuthority("pki", args).requests.server };
        };
        const stack = await deploy(program({}, true));
        expect(warnings).toEqual([expect.stringMatching(/^To be signed/)]);
        const request = z.string().parse(stack.outputs.request);
        const names = { dnsNames: ["vault.example.org"], ipAddresses: [] };
        const server = await certified("server", request, tiers.intermediate, { names });
        const signed = { root: tiers.root.pem, intermediate: tiers.intermediate.pem, server };
        await stack.update(program(signed, true));
        warnings = [];
        return { stack, program, signed };
    }

    test("names each missing certificate, and does not ask for new signatures", async () => {
        const { stack, program, signed } = await deploySigned();
        const { server: _server, ...authorities } = signed;
        expect(await stack.update(program(authorities, true)).catch(findMissing)).toEqual(["signed.server"]);
        expect(await stack.update(program({}, true)).catch(findMissing)).toHaveLength(3);
        expect(warnings.filter((text) => text.startsWith("To be signed"))).toEqual([]);
    });

    test.each([false, undefined])("lets them go with keepSigned: %s", async (keepSigned) => {
        const { stack, program } = await deploySigned();
        await stack.update(program({}, keepSigned));
        expect(stack.resources.map(({ name }) => name)).not.toContain("pki-signed");
    });
});

test("VaultPki keeps its issuer, unless keepSigned is off", async () => {
    const tiers = await makeTiers();
    const program = (signed: SignedIssuerArgs | undefined, keepSigned: boolean) => () => {
        const subject = { commonName: "Example Issuer", organization: "Example", country: "FR" };
        const names = { address: "https://vault.example.org:8200", domains: ["apps.example.org"] };
        const args = { ...subject, ...names, workloads: {}, ...(signed && { signed }), keepSigned };
        return { request: new VaultPki("pki", args).request };
    };
    const stack = await deploy(program(undefined, true));
    expect(warnings).toEqual([expect.stringMatching(/its issuer is not signed/)]);
    const issuer = await certified("issuer", z.string().parse(stack.outputs.request), tiers.intermediate);
    await stack.update(program({ issuer, intermediate: tiers.intermediate.pem, root: tiers.root.pem }, true));
    expect(await stack.update(program(undefined, true)).catch(findMissing)).toContain("signed.issuer");
    await stack.update(program(undefined, false));
    expect(stack.resources.map(({ name }) => name)).not.toContain("pki-issuer");
});
