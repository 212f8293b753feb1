/** Revocation lists and a change of root, over several deployments of OfflineAuthority and VaultPki. */
import { mock } from "node:test";
import { afterEach, beforeEach, describe, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { addSignature } from "../../../../../cli/pki/sign/create-certificate";
import { parseChildren, requireElement } from "../../../../../provider/pki/x509/der";
import { explicit, sequence } from "../../../../../provider/pki/x509/der-writer";
import { getListAddress } from "../../../../../provider/pki/offline/list-address";
import { parseCertificate } from "../../../../../provider/pki/x509/parsed-certificate";
import { readAccess } from "../../../../../provider/read-access";
import { VaultMonitoring } from "../../../../../sdk/kubernetes";
import { deploy } from "../../../../../sdk/testing";
import { OfflineAuthority, VaultPki, type OfflineAuthorityArgs } from "../../../../../sdk/vault";
import { daysFromNow, NOW } from "../../../../support/pki/certificates";
import { signList } from "../../../../support/pki/lists";
import { certified, makeTiers, SERVER_NAMES, signerOf, type Rung } from "../../../../support/pki/tiers";

const url = "http://pki.example.org/";
const addressOf = ({ pem }: Rung) => getListAddress(url, parseCertificate(pem));

let warnings: string[];
beforeEach(() => {
    warnings = [];
    mock.timers.enable({ apis: ["Date"], now: NOW });
    jest.spyOn(console, "log").mockReturnValue();
    jest.spyOn(pulumi.log, "warn").mockImplementation((text) => Promise.resolve(void warnings.push(text)));
});
afterEach(() => {
    mock.timers.reset();
    jest.restoreAllMocks();
});

/** Signs a list whose issuingDistributionPoint says that it covers no authorities. */
async function signPartialList(authority: Rung): Promise<string> {
    const [complete] = parseChildren(Buffer.from(await signList(authority), "base64"));
    const fields = parseChildren(requireElement(complete).raw)
        .slice(0, -1)
        .map(({ raw }) => raw);
    const onlyUsers = Buffer.from("300f0603551d1c0101ff040530038101ff", "hex");
    return (
        await addSignature(sequence(...fields, explicit(0, sequence(onlyUsers))), signerOf(authority.key))
    ).toString("base64");
}

type Changes = Partial<OfflineAuthorityArgs> & {
    issuer?: string;
    /** What only VaultPki gets. */
    above?: { root: string; intermediate: string };
    lists?: Record<string, string | undefined>;
};

async function deployPki() {
    const tiers = await makeTiers();
    const sign = (tier: "intermediate" | "issuer" | "server", by = tiers.intermediate) =>
        certified(tier, tiers[tier].request, by, { crlUrl: addressOf(by) });
    const signed = {
        root: tiers.root.pem,
        intermediate: await sign("intermediate", tiers.root),
        server: await sign("server"),
    };
    const issuer = await sign("issuer");
    const lists = { root: await signList(tiers.root), intermediate: await signList(tiers.intermediate) };
    const program =
        ({ issuer: otherIssuer, lists: otherLists, above, ...args }: Changes) =>
        () => {
            const { root, intermediate, server } = { ...signed, ...args.signed };
            const authority = new OfflineAuthority("acme", {
                intermediate: { request: tiers.intermediate.request },
                server: SERVER_NAMES,
                revocation: { url, bucketName: "pki.example.org", lists: { ...lists, ...otherLists } },
                ...args,
                signed: { root, intermediate, server },
            });
            new VaultPki("apps", {
                commonName: "Example Issuer",
                organization: "Example",
                country: "FR",
                address: "https://vault.example.org:8200",
                domains: ["apps.example.org"],
                workloads: {},
                signed: { root, intermediate, issuer: otherIssuer ?? issuer, ...above },
            });
            return {
                roots: authority.roots,
                authorities: authority.tls?.authorities,
                lists: authority.revocationLists,
            };
        };
    const stack = await deploy(program({}));
    const update = (changes: Changes) => {
        warnings = [];
        return stack.update(program(changes));
    };
    /** Expects a refusal, and returns the values that would confirm it. */
    const refuse = async (changes: Changes, reason: RegExp): Promise<string[]> => {
        const message = await update(changes).then(() => "accepted", String);
        expect(message).toMatch(reason);
        return [...new Set(message.match(/(?<=add ")[^"]+/g))];
    };
    return { tiers, sign, signed, issuer, lists, program, stack, update, refuse };
}

test("the preview of a renewal knows the roots, so that no gate has to warn about them", async () => {
    const { sign, program, stack } = await deployPki();
    const { changes, outputs } = await stack.preview(program({ signed: { server: await sign("server") } }));
    expect(changes).toContainEqual(expect.objectContaining({ operation: "update", name: "acme-signed" }));
    expect([outputs.roots, outputs.authorities]).toEqual([stack.outputs.roots, stack.outputs.roots]);
});

describe("revocation lists", () => {
    test("are published at the addresses that the certificates name, whatever their labels", async () => {
        const { tiers, lists, stack, update } = await deployPki();
        expect(warnings).toEqual([]);
        const listObjects = () =>
            stack.resources
                .filter(({ type }) => type.endsWith("BucketObjectv2"))
                .sort((a, b) => a.name.localeCompare(b.name));
        const objects = listObjects();
        expect(
            Object.fromEntries(objects.map(({ inputs }) => [url + String(inputs.key), inputs.contentBase64])),
        ).toEqual({
            [addressOf(tiers.root)]: lists.root,
            [addressOf(tiers.intermediate)]: lists.intermediate,
        });
        await update({ lists: { root: undefined, renamed: lists.root } });
        expect(listObjects()).toEqual(objects);
    });

    test("may be large, and still lose no revocation", async () => {
        const { tiers, lists, update, refuse } = await deployPki();
        const serialNumbers = Array.from({ length: 25_000 }, (_, index) => 2n ** 126n + BigInt(index));
        const root = await signList(tiers.root, serialNumbers, lists.root);
        await update({ lists: { root } });
        await refuse(
            { lists: { root: await signList(tiers.root, [], await signList(tiers.root, [], lists.root)) } },
            /revo/,
        );
    });

    test("mean the same in any order", async () => {
        const {
            lists: { root, intermediate },
            program,
        } = await deployPki();
        const declare = async (lists: Record<string, string>) => {
            const args = { namespace: "vault", nodes: 3, selector: { job: "vault" }, revocationLists: lists };
            const { outputs } = await deploy(() => ({
                ...program({ revocation: { url, lists } })(),
                rules: new VaultMonitoring("vault", args).rules,
            }));
            // Prometheus evaluates each rule on its own.
            return [outputs.lists, String(outputs.rules).split("\n").sort()];
        };
        expect(await declare({ root, intermediate })).toEqual(await declare({ intermediate, root }));
    });

    test("can be served to VPC endpoints alone", async () => {
        const { lists, stack, update } = await deployPki();
        await update({
            revocation: {
                url,
                lists,
                bucketName: "pki.example.org",
                vpcEndpointIds: [pulumi.output("vpce-1")],
            },
        });
        expect(stack.resources.find(({ name }) => name === "acme-lists-policy")?.inputs.policy).toContain(
            '"aws:SourceVpce":["vpce-1"]',
        );
    });

    test.each(["intermediate", "server", "issuer"] as const)(
        "revoke the %s in use only with a confirmation",
        async (tier) => {
            const { tiers, signed, issuer, lists, update, refuse } = await deployPki();
            const by = tier === "intermediate" ? "root" : "intermediate";
            const changes = {
                lists: { [by]: await signList(tiers[by], [{ ...signed, issuer }[tier]], lists[by]) },
            };
            const allowOutage = await refuse(
                { ...changes, allowOutage: ["revoke-00000000"] },
                /CRL revokes .+ still used by/,
            );
            await update({ ...changes, allowOutage });
            await update(changes);
            expect(warnings).toEqual([expect.stringMatching(/CRL revokes .+ Deploy a replacement/)]);
        },
    );

    test("revoke a server in the deployment that replaces it, and keep it from coming back", async () => {
        const { tiers, sign, signed, lists, update, refuse } = await deployPki();
        const revoking = {
            intermediate: await signList(tiers.intermediate, [signed.server], lists.intermediate),
        };
        const replaced = { server: await sign("server") };
        await update({ lists: revoking, signed: replaced });
        expect(warnings).toEqual([expect.stringMatching(/has the key of a revoked certificate/)]);
        await refuse({ lists: revoking }, /CRL revokes "vault.example.org"/);
        await refuse({ signed: replaced }, /lacks 1 of the deployed CRL's revocations/);
    });

    test("revoke a replaced issuer once its leaves have expired, and keep it from coming back", async () => {
        const { tiers, sign, issuer, lists, program, update, refuse } = await deployPki();
        const next = await sign("issuer");
        await update({ issuer: next });
        const revoking = { intermediate: await signList(tiers.intermediate, [issuer], lists.intermediate) };
        mock.timers.setTime(daysFromNow(89).getTime());
        await refuse(
            { issuer: next, lists: revoking },
            /the leaf certificates of VaultPki "apps" \(until 2026-09-13T12:00Z/,
        );
        mock.timers.setTime(daysFromNow(91).getTime());
        await update({ issuer: next, lists: revoking });
        await refuse({ lists: revoking }, /is on a CRL of this stack/);
        await expect(deploy(program({ lists: revoking }))).rejects.toThrow(/is on a CRL/);
    });

    test("are refused if they are foreign, damaged, doubled, out of date or older", async () => {
        const { tiers, lists, update, refuse } = await deployPki();
        const damaged = Buffer.from(lists.root, "base64");
        damaged.writeUInt8(damaged.readUInt8(damaged.length - 1) ^ 1, damaged.length - 1);
        const cases: [Changes["lists"], RegExp][] = [
            [{ root: await signList((await makeTiers()).root) }, /No CA in `signed`/],
            [{ root: damaged.toString("base64") }, /No CA in `signed`/],
            [{ root: damaged.toString("utf8") }, /read as UTF-8/],
            [{ root: tiers.root.pem }, /Expected a CRL, but found CERTIFICATE/],
            [{ root: tiers.root.key }, /contains a private key/],
            [{ root: await signPartialList(tiers.root) }, /A critical extension limits this CRL/],
            [{ copy: lists.root }, /from the same CA as revocation.lists\["copy"\]/],
            [{ root: await signList(tiers.root, [], lists.root, daysFromNow(1)) }, /not valid before/],
        ];
        for (const [changed, reason] of cases) await refuse({ lists: changed }, reason);
        await update({ lists: { root: await signList(tiers.root, [], lists.root) } });
        await refuse({}, /CRL is number 1, but number 2 is deployed/);
        mock.timers.setTime(daysFromNow(181).getTime());
        await refuse(
            { lists: { intermediate: await signList(tiers.intermediate, [], lists.intermediate, NOW) } },
            /CRL expired on/,
        );
    });

    test("stay published while a certificate names them", async () => {
        const { lists, update, refuse } = await deployPki();
        const moved = { url: "http://crl.example.org", lists, bucketName: "pki.example.org" };
        for (const revocation of [undefined, { url, lists }, moved])
            await refuse({ revocation }, /would no longer be published/);
        const changes = { lists: { root: undefined } };
        await update({
            ...changes,
            allowOutage: await refuse(changes, /The CRL "root" would no longer be published/),
        });
        expect(warnings).toContainEqual(expect.stringMatching(/has no CRL of "Root"/));
    });

    test("that run out are in previews, status and alerts, and block no deployment", async () => {
        const { lists, stack, update } = await deployPki();
        for (const [days, expected] of [
            [149, []],
            [151, [/CRL expires on 2026-12-12/]],
            [181, [/CRL expired on/]],
        ] as const) {
            mock.timers.setTime(daysFromNow(days).getTime());
            await update({});
            expect(warnings).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
        }
        expect(readAccess(stack.resources).flatMap(({ access }) => access.expiries)).toContainEqual(
            expect.objectContaining({
                what: 'the CRL "intermediate"',
                at: daysFromNow(180).toISOString(),
            }),
        );
        const args = { namespace: "vault", nodes: 3, selector: { job: "vault" }, revocationLists: lists };
        const { outputs } = await deploy(() => ({ rules: new VaultMonitoring("vault", args).rules }));
        expect(outputs.rules).toMatch(
            new RegExp(
                `"VaultRevocationListEndsSoon",\\s+"expr": "\\S+ >= ${daysFromNow(150).getTime() / 1_000} `,
            ),
        );
    });

    test("warn of certificates that name none", async () => {
        const { tiers, update } = await deployPki();
        await update({ signed: { server: tiers.server.pem }, issuer: tiers.issuer.pem });
        expect(warnings.sort()).toEqual([
            expect.stringMatching(/"vault.example.org" .+ does not point to the CRL/),
            expect.stringMatching(/signed.issuer: .+ has no CRL URL/),
        ]);
    });

    test("with revocations stay, even if no certificate names them", async () => {
        const { tiers, signed, program } = await deployPki();
        const early = { signed: { intermediate: tiers.intermediate.pem } };
        const stack = await deploy(
            program({ ...early, lists: { root: await signList(tiers.root, [signed.intermediate]) } }),
        );
        await expect(stack.update(program({ ...early, lists: { root: undefined } }))).rejects.toThrow(
            /would be forgotten/,
        );
    });

    test("cannot share an address with those of the same key under another name", async () => {
        const { tiers, refuse } = await deployPki();
        const { publicKey } = parseCertificate(tiers.root.pem);
        const renamed = {
            ...tiers.root,
            pem: await certified("root", tiers.issuer.request, tiers.root, {
                publicKey,
                issuerPem: undefined,
            }),
        };
        const [trustedRoots, list] = [[renamed.pem], await signList(renamed)];
        await refuse({ trustedRoots, lists: { renamed: list } }, /a key of its own/);
        await refuse({ trustedRoots, lists: { root: list } }, /A new name needs a new key/);
    });

    test("must be the same in two components below one root", async () => {
        const { tiers, lists, program } = await deployPki();
        const withSecond = (root: string) => () => [
            program({})(),
            new OfflineAuthority("second", {
                intermediate: { request: tiers.issuer.request },
                server: SERVER_NAMES,
                signed: { root: tiers.root.pem },
                revocation: { url, lists: { root } },
            }).stage,
        ];
        await deploy(withSecond(lists.root));
        await expect(deploy(withSecond(await signList(tiers.root, [], lists.root)))).rejects.toThrow(
            /has another CRL of the same CA/,
        );
    });

    test("warn of addresses that nothing serves", async () => {
        const { tiers, lists, program } = await deployPki();
        const crlUrl = addressOf(tiers.intermediate).replace("pki", "pkii");
        const cases: [Changes, RegExp][] = [
            [
                { issuer: await certified("issuer", tiers.issuer.request, tiers.intermediate, { crlUrl }) },
                /points to a CRL at http:..pkii/,
            ],
            [{ revocation: undefined }, /Set `revocation`/],
            [{ revocation: { url: "http://other.example.org" } }, /does not point to the CRL at/],
            [
                {
                    revocation: {
                        url: "http://lists.s3.ap-south-1.amazonaws.com",
                        bucketName: "lists",
                        lists,
                    },
                },
                /names the region ap-south-1, but the bucket is in (\S+)\. Change the URL to http:..lists\.s3\.\1\.amazonaws\.com/,
            ],
        ];
        for (const [changes, warning] of cases) {
            await deploy(program(changes));
            expect(warnings.splice(0)).toContainEqual(expect.stringMatching(warning));
        }
    });

    test("need the plain address of a folder", async () => {
        const { refuse } = await deployPki();
        for (const wrong of [
            "https://pki.example.org",
            "pki.example.org",
            "http://a:b@pki.example.org",
            `${url}root.crl`,
            `${url}?a`,
            "http://other.s3.eu-west-3.amazonaws.com",
        ])
            await refuse({ revocation: { url: wrong, bucketName: "lists" } }, /revocation\.url: /);
    });
});

test("a new root is trusted first, and the old one stays until the last leaf has moved", async () => {
    const { tiers, sign, stack, update, refuse } = await deployPki();
    const { root: next } = await makeTiers();
    const lists = { next: await signList(next) };
    const signed = { root: next.pem, intermediate: await sign("intermediate", next) };
    const trustedRoots = [tiers.root.pem + next.pem];
    await refuse({ signed, lists, trustedRoots }, /Clients do not trust the new root/);
    for (const changes of [{}, { trustedRoots }])
        await refuse({ ...changes, above: signed }, /VaultPki[^]+Clients do not trust the new root/);
    await refuse({ trustedRoots: [signed.intermediate] }, /no self-signed root/);

    await update({ lists, trustedRoots });
    expect(stack.outputs).toMatchObject({ roots: trustedRoots[0], authorities: trustedRoots[0] });
    await refuse(
        { signed, lists },
        /still used by the server of "acme" and the leaf certificates of VaultPki "apps"|still used by the leaf certificates of VaultPki "apps" and the server of "acme"/,
    );
    await refuse({ above: signed }, /Clients do not trust the new root/);
    await refuse({ signed, trustedRoots }, /which would not be published/);
    await update({ signed, lists, trustedRoots });
    expect(stack.outputs.roots).toBe(next.pem + tiers.root.pem);

    const dropped = { signed, lists: { ...lists, root: undefined } };
    mock.timers.setTime(daysFromNow(89).getTime());
    expect(await refuse(dropped, /the leaf certificates of VaultPki "apps" \(until 2026-09-13/)).toHaveLength(
        1,
    );
    mock.timers.setTime(daysFromNow(91).getTime());
    await update(dropped);
    expect(stack.outputs.roots).toBe(next.pem);
    expect(warnings).toEqual([]);
});

test.each([
    { end: "before its list", rootDays: 200, field: "renewal" },
    { end: "after its list", rootDays: 3_000, field: "afterExpiry" },
] as const)(
    "status says how to remove the list of a trusted root that ends $end",
    async ({ rootDays, field }) => {
        const { stack, update, refuse } = await deployPki();
        const { root, issuer } = await makeTiers();
        const { publicKey } = parseCertificate(root.pem);
        const pem = await certified("root", issuer.request, root, {
            publicKey,
            issuerPem: undefined,
            notAfter: daysFromNow(rootDays),
        });
        await update({ trustedRoots: [pem], lists: { former: await signList({ ...root, pem }, [7n]) } });

        const step = /remove its root from `trustedRoots` in the same run/;
        const withStep = readAccess(stack.resources)
            .flatMap(({ access }) => access.expiries)
            .filter((expiry) => step.test(expiry[field] ?? ""));
        expect(withStep).toMatchObject([{ what: 'the CRL "former"' }]);
        await refuse({ trustedRoots: [pem] }, step);
        await update({});
        expect(stack.outputs.lists).toHaveLength(2);
    },
);
