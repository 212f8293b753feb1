/** `keepSigned`: a certificate that was deployed cannot go missing unnoticed. */
import { afterEach, beforeEach, describe, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { deploy } from "../../../../sdk/testing";
import { OfflineAuthority, VaultPki, type SignedArgs, type SignedIssuerArgs } from "../../../../sdk/vault";
import { certified, makeTiers } from "../../../support/pki/tiers";

let notes: string[];
beforeEach(() => {
    notes = [];
    jest.spyOn(console, "log").mockReturnValue();
    jest.spyOn(pulumi.log, "info").mockImplementation((text) => Promise.resolve(void notes.push(text)));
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
        const stack = await deploy(program({}));
        expect(notes).toEqual([expect.stringMatching(/^To be signed/)]);
        const request = z.string().parse(stack.outputs.request);
        const names = { dnsNames: ["vault.example.org"], ipAddresses: [] };
        const server = await certified("server", request, tiers.intermediate, { names });
        const signed = { root: tiers.root.pem, intermediate: tiers.intermediate.pem, server };
        await stack.update(program(signed));
        notes = [];
        return { stack, program, signed };
    }

    test("names each missing certificate, and does not ask for new signatures", async () => {
        const { stack, program, signed } = await deploySigned();
        const { server: _server, ...authorities } = signed;
        expect(await stack.update(program(authorities)).catch(findMissing)).toEqual(["signed.server"]);
        expect(await stack.update(program({})).catch(findMissing)).toHaveLength(3);
        expect(notes.filter((text) => text.startsWith("To be signed"))).toEqual([]);
    });

    test("does not swap them for those of development mode", async () => {
        const { stack } = await deploySigned();
        const program = () => {
            const server = { dnsNames: ["vault.example.org"] };
            new OfflineAuthority("pki", { mode: "development", intermediate: {}, server });
        };
        expect(await stack.update(program).catch(findMissing)).toHaveLength(3);
        await (await deploy(program)).update(program);
    });

    test("lets them go with keepSigned: false", async () => {
        const { stack, program } = await deploySigned();
        await stack.update(program({}, false));
        expect(stack.resources.map(({ name }) => name)).not.toContain("pki-signed");
    });
});

test("VaultPki keeps its issuer, unless keepSigned is off", async () => {
    const tiers = await makeTiers();
    const program = (signed: SignedIssuerArgs | undefined, keepSigned?: boolean) => () => {
        const subject = { commonName: "Example Issuer", organization: "Example", country: "FR" };
        const names = { address: "https://vault.example.org:8200", domains: ["apps.example.org"] };
        const args = { ...subject, ...names, workloads: {}, ...(signed && { signed }), keepSigned };
        return { request: new VaultPki("pki", args).request };
    };
    const stack = await deploy(program(undefined));
    expect(notes).toEqual([expect.stringMatching(/has no certificate for Vault's issuer/)]);
    const issuer = await certified("issuer", z.string().parse(stack.outputs.request), tiers.intermediate);
    await stack.update(program({ issuer, intermediate: tiers.intermediate.pem, root: tiers.root.pem }));
    expect(await stack.update(program(undefined)).catch(findMissing)).toContain("signed.issuer");
    await stack.update(program(undefined, false));
    expect(stack.resources.map(({ name }) => name)).not.toContain("pki-issuer");
});
