/** What updates and `status` print about earlier, replaced and expired certificates, and that their steps work. */
import { spawnSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { mock } from "node:test";
import { afterEach, beforeEach, expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { addSignature } from "../../../../../cli/pki/sign/create-certificate";
import { parseChildren, requireElement } from "../../../../../provider/pki/x509/der";
import { sequence } from "../../../../../provider/pki/x509/der-writer";
import { getListAddress } from "../../../../../provider/pki/offline/list-address";
import { listReplacedChains, type ChainHistory } from "../../../../../provider/pki/replaced-chains";
import { parseCertificate } from "../../../../../provider/pki/x509/parsed-certificate";
import { encodePem } from "../../../../../provider/pki/x509/pem";
import { OfflineAuthority, VaultCluster, VaultPki } from "../../../../../sdk/vault";
import { daysFromNow, NOW } from "../../../../support/pki/certificates";
import { signList } from "../../../../support/pki/lists";
import { certified, makeTiers, SERVER_NAMES, signerOf, type Rung } from "../../../../support/pki/tiers";
import { clusterArgs } from "../../../../support/vault/cluster/cluster-arguments";
import { SimulatedStack } from "../../../../support/years/simulated-stack";
import { useTemporaryFolders } from "../../../../unit/cleanup";

const url = "http://pki.example.org/";
const createFolder = useTemporaryFolders();
const readSerial = (pem: string) => new X509Certificate(pem).serialNumber;
const findSerials = (text = "") =>
    (text.match(/(?<=--revoke-serial )\w+/g) ?? []).map((hex) => BigInt(`0x${hex}`));

function moveToDay(day: number): void {
    mock.timers.setTime(daysFromNow(day).getTime());
}

beforeEach(() => {
    mock.timers.enable({ apis: ["Date"], now: NOW });
});
afterEach(() => {
    mock.timers.reset();
});

class Client extends pulumi.CustomResource {
    constructor({ roots, revocationLists }: OfflineAuthority) {
        super("example:index:Client", "client", { roots, revocationLists });
    }
}

async function deployPki({ hasLists = false, hasCluster = false } = {}) {
    const [tiers, next] = [await makeTiers(), await makeTiers()];
    const sign = (tier: "intermediate" | "issuer" | "server", end: number, keys = tiers, signer?: Rung) => {
        const by = signer ?? (tier === "intermediate" ? tiers.root : tiers.intermediate);
        const address = hasLists && { crlUrl: getListAddress(url, parseCertificate(by.pem)) };
        return certified(tier, keys[tier].request, by, { notAfter: daysFromNow(end), ...address });
    };
    const files = {
        root: tiers.root.pem,
        intermediate: await sign("intermediate", 1500),
        server: await sign("server", 300),
        issuer: await sign("issuer", 700),
        rootList: await signList(tiers.root),
        intermediateList: await signList(tiers.intermediate),
        trustedRoots: new Array<string>(),
        inUse: new Array<string>(),
        generation: 1,
        nextList: "",
    };
    const stack = new SimulatedStack({ skipPreview: true });
    /** Returns what the update prints. The changes stay only if it succeeds. */
    const up = async (changes: Partial<typeof files> = {}, failAt?: string) => {
        const {
            root,
            intermediate,
            server,
            issuer,
            rootList,
            intermediateList,
            nextList,
            generation,
            ...args
        } = { ...files, ...changes };
        const program = () => {
            const authority = new OfflineAuthority("acme", {
                intermediate: { request: tiers.intermediate.request },
                server: SERVER_NAMES,
                signed: { root, intermediate, server },
                ...(hasLists && {
                    revocation: { url, lists: { rootList, intermediateList, ...(nextList && { nextList }) } },
                }),
                ...args,
            });
            const client = new Client(authority);
            if (hasCluster && authority.tls)
                new VaultCluster("vault", {
                    ...clusterArgs({ ...authority.tls, privateKey: tiers.server.key }),
                    serverName: "vault.example.org",
                });
            const subject = { commonName: "Example Issuer", organization: "Example", country: "FR" };
            const names = { address: "https://vault.example.org:8200", domains: ["apps.example.org"] };
            new VaultPki(
                "apps",
                {
                    ...subject,
                    ...names,
                    workloads: {},
                    generation,
                    signed: { root, intermediate, issuer },
                    deletionProtection: false,
                },
                { dependsOn: client },
            );
            return { valid: authority.validCertificates };
        };
        const newResource = ({ name }: { name: string }) =>
            name === failAt ? Promise.reject(new Error("unreachable")) : {};
        const { printed, error } = await stack.up(program, { mocks: { newResource } });
        if (error !== undefined) throw new Error([error, ...printed].join("\n"));
        Object.assign(files, changes);
        return printed.join("\n");
    };
    await up();
    const list = (kind: string) => stack.status().report.expiries.filter((expiry) => expiry.kind === kind);
    return { tiers, next, sign, files, stack, up, list, readState: () => stack.status().report.state };
}

test.each(["server", "intermediate"] as const)(
    "a renewed %s needs attention until it is in use",
    async (tier) => {
        const { sign, up, list, readState, stack, files } = await deployPki();
        const [earlier, renewed] = [files[tier], await sign(tier, tier === "server" ? 600 : 2000)];
        const printed = await up({ [tier]: renewed });
        expect(printed).toContain(`chain by ${daysFromNow(300).toISOString().slice(0, 10)}`);
        expect(stack.outputs.valid).toHaveLength(4);
        expect(stack.outputs.valid).toContainEqual(
            expect.objectContaining({ holder: tier, serialNumber: readSerial(earlier), isCurrent: false }),
        );
        expect(await up({ inUse: [readSerial(earlier)] })).toBe("");
        expect(readState()).toBe("attention");
        await up({ inUse: [...(printed.match(/(?<=add ")\w+/g) ?? [])] });
        expect([readState(), list("handover").length, list("replaced").length]).toEqual(["ok", 0, 1]);
    },
);

test("a second renewal keeps the first deadline, and a missed one stays as a quiet line", async () => {
    const { sign, up, list, stack } = await deployPki();
    for (const end of [400, 600]) await up({ server: await sign("server", end) });
    expect(list("handover").map(({ at }) => new Date(at))).toEqual([daysFromNow(300), daysFromNow(400)]);
    moveToDay(401);
    await up();
    expect(list("handover").map(({ state }) => state)).toEqual(["ok", "ok"]);
    expect(stack.outputs.valid).toHaveLength(3);
});

test("a VaultCluster takes the new chain without a confirmation, once its secret is written", async () => {
    const { sign, up, list } = await deployPki({ hasCluster: true });
    const server = await sign("server", 600);
    await expect(up({ server }, "vault-tls-version")).rejects.toThrow(
        /unreachable[^]+The nodes of a VaultCluster/,
    );
    expect(list("handover")).toHaveLength(1);
    await up({ server });
    expect(list("handover")).toEqual([]);
}, 60_000);

test.each(["server", "issuer", "intermediate"] as const)(
    "the printed command ends a replaced key of the %s",
    async (tier) => {
        const { tiers, next, sign, files, up, list } = await deployPki({ hasLists: true });
        const leaked = [files[tier], await sign(tier, 1400)];
        await up({ [tier]: leaked[1] });
        await up({
            [tier]: await sign(tier, 1400, next),
            ...(tier === "intermediate" && {
                server: await sign("server", 300, tiers, next.intermediate),
                issuer: await sign("issuer", 700, tiers, next.intermediate),
                nextList: await signList(next.intermediate),
            }),
        });
        const listKeys = () => list("replaced").filter(({ what }) => what.includes("replaced key"));
        expect(listKeys().map(({ renewal }) => findSerials(renewal).length)).toEqual([2, 2]);

        moveToDay(91);
        const by = tier === "intermediate" ? "root" : "intermediate";
        const revoke = async (items: readonly (string | bigint)[]) =>
            up({ [`${by}List`]: await signList(tiers[by], items, files[`${by}List`]) });
        const verify = (input: string) => {
            const file = join(createFolder(), "trust.pem");
            writeFileSync(
                file,
                files.root +
                    (by === "root" ? "" : files.intermediate) +
                    encodePem("X509 CRL", Buffer.from(files[`${by}List`], "base64")),
            );
            const { stdout, stderr } = spawnSync(
                "openssl",
                ["verify", "-crl_check", "-attime", String(Date.now() / 1_000), "-CAfile", file],
                { input, encoding: "utf8" },
            );
            return /OK|revoked/.exec(stdout + stderr)?.[0];
        };
        const warning = await revoke(leaked.slice(1));
        expect(leaked.map(verify)).toEqual(["OK", "revoked"]);
        expect(listKeys().map(({ renewal }) => findSerials(renewal))).toEqual([findSerials(warning)]);
        expect(await revoke(findSerials(warning))).toBe("");
        expect([...leaked, files[tier]].map(verify)).toEqual(["revoked", "revoked", "OK"]);
        expect(list("replaced").filter(({ what }) => what.includes("certificate"))).toEqual([]);
    },
);

test("without `revocation`, the step admits that a list is not enough", async () => {
    const { next, sign, up } = await deployPki();
    expect(await up({ server: await sign("server", 300, next) })).toMatch(
        /replaced key still works.+has no CRL URL/,
    );
});

test("each step to a new root counts once its deployment has finished", async () => {
    const { tiers, next, sign, up, readState } = await deployPki();
    const intermediate = await sign("intermediate", 1500, tiers, next.root);
    const trust = { trustedRoots: [tiers.root.pem, next.root.pem] };
    const move = { ...trust, root: next.root.pem, intermediate, inUse: [readSerial(intermediate)] };
    const drop = { ...move, trustedRoots: [] };
    for (const [index, [step, following]] of [[trust, move], [move, drop], [drop]].entries()) {
        for (let count = 0; count < 2; count++) {
            const printed = await up(step, "client").catch(String);
            expect(printed).toMatch(/unreachable/);
            expect(printed).not.toMatch(/next step/);
        }
        expect(readState()).toBe("attention");
        if (following) await expect(up(following)).rejects.toThrow(/has not finished|finish that deployment/);
        await up(step);
        expect(readState()).toBe("ok");
        expect(await up()).toMatch(following ? `step ${index + 2}` : /^$/);
        moveToDay(91 * index);
    }
}, 60_000);

test("a VaultPki without an OfflineAuthority moves to a new root only when that is confirmed", async () => {
    const [tiers, next] = [await makeTiers(), await makeTiers()];
    const stack = new SimulatedStack({ skipPreview: true });
    const up = async ({ root, intermediate }: typeof tiers, allowLockout?: string) => {
        const issuer = await certified("issuer", tiers.issuer.request, intermediate);
        const { error, printed } = await stack.up(() => {
            new VaultPki("apps", {
                commonName: "Example Issuer",
                organization: "Example",
                country: "FR",
                address: "https://vault.example.org:8200",
                domains: ["apps.example.org"],
                workloads: {},
                signed: { root: root.pem, intermediate: intermediate.pem, issuer },
                ...(allowLockout !== undefined && { allowLockout }),
            });
        });
        return error && [error, ...printed].join("\n");
    };
    expect([await up(tiers), await up(tiers)]).toEqual([undefined, undefined]);
    const refusal = (await up(next)) ?? "";
    expect(refusal).toMatch(/`signed.root`.+have every client trust the new root/s);
    expect(await up(next, /allowLockout: "(.+?)"/.exec(refusal)?.[1])).toBeUndefined();
    expect(await up(next)).toBeUndefined();
});

test("a stack without a record needs one more deployment, if it changes its roots at once", async () => {
    const { next, stack, up, readState } = await deployPki();
    stack.state = {
        ...stack.state,
        resources: stack.state.resources.filter(({ name }) => name !== "acme-trust"),
    };
    await up({ trustedRoots: [next.root.pem] });
    expect(readState()).toBe("attention");
    await up();
    expect(readState()).toBe("ok");
});

test("a list keeps its date until its successor is deployed everywhere", async () => {
    const { tiers, files, up, list } = await deployPki({ hasLists: true });
    const readEnd = () => list("current").find(({ what }) => what.includes("intermediateList"))?.at;
    moveToDay(10);
    const intermediateList = await signList(tiers.intermediate, [], files.intermediateList);
    await expect(up({ intermediateList }, "client")).rejects.toThrow(/unreachable/);
    expect(readEnd()).toBe(daysFromNow(180).toISOString());
    await up({ intermediateList });
    expect(readEnd()).toBe(daysFromNow(190).toISOString());
    const backdated = await signList(tiers.intermediate, [], intermediateList, daysFromNow(5));
    expect(await up({ intermediateList: backdated })).toMatch(/before the deployed CRL/);
});

test("expired certificates are renewed one by one, but none is deployed anew", async () => {
    const { next, sign, up, readState } = await deployPki();
    moveToDay(800);
    expect(await up({ generation: 2 })).toMatch(/signed.issuer: It expired/);
    for (const tier of ["issuer", "server"] as const)
        await expect(up({ [tier]: await sign(tier, 750) })).rejects.toThrow(/^.*It expired/);
    expect(await up({ server: await sign("server", 1100) })).toMatch(/at once/);
    await up({ issuer: await sign("issuer", 1400, next) });
    expect(readState()).toBe("ok");
});

test("an expired root is replaced in one deployment", async () => {
    const { tiers, next, sign, up, readState } = await deployPki({ hasCluster: true });
    const { subject, publicKey } = parseCertificate(next.root.pem);
    const root = await certified("root", next.issuer.request, next.root, {
        subject,
        publicKey,
        issuerPem: undefined,
        notAfter: daysFromNow(6000),
    });
    moveToDay(3100);
    const intermediate = await sign("intermediate", 4500, tiers, next.root);
    await up({ root, intermediate, server: await sign("server", 3400), issuer: await sign("issuer", 3800) });
    expect(readState()).toBe("ok");
}, 60_000);

test("a step begins with the authority that would cut the renewal short", async () => {
    const { sign, up, list } = await deployPki();
    const readStep = () => list("current").find(({ what }) => what.startsWith("the issuer"))?.renewal;
    expect(readStep()).toMatch(/^Set `generation: 2`/);
    await up({ issuer: await sign("issuer", 1500) });
    expect(readStep()).toMatch(/^Renew the intermediate first/);
    await up({ intermediate: await sign("intermediate", 3000), issuer: await sign("issuer", 3000) });
    expect(readStep()).toMatch(/^Replace the root first/);
});

test("the history does not grow with renewals", async () => {
    const { root, intermediate, server } = await makeTiers();
    let history: ChainHistory = { certificates: {} };
    for (let day = 0; day < 1000; day += 100) {
        const renewed = await certified("server", server.request, intermediate, {
            notAfter: daysFromNow(day + 250),
        });
        const certificates = { root: root.pem, intermediate: intermediate.pem, server: renewed };
        history = { certificates, replaced: listReplacedChains(history, { certificates }, daysFromNow(day)) };
    }
    expect(history.replaced).toHaveLength(2);
});

test("a root that is renewed for its key needs attention until the clients have it", async () => {
    const { tiers, up, list, readState } = await deployPki();
    const { subject, publicKey, notAfter } = parseCertificate(tiers.root.pem);
    const renewal = { subject, publicKey, issuerPem: undefined, notAfter: daysFromNow(6000) };
    await up({ root: await certified("root", tiers.issuer.request, tiers.root, renewal) });
    expect(readState()).toBe("attention");
    expect(list("handover").map(({ at }) => new Date(at))).toEqual([notAfter]);
    await up({ inUse: [...(list("handover")[0]?.renewal.match(/(?<=add ")\w+/g) ?? [])] });
    expect(readState()).toBe("ok");
});

test("a confirmation does not count for a later certificate with the same serial number", async () => {
    const { tiers, sign, up, readState } = await deployPki();
    const renumber = async (pem: string, { key }: Rung) => {
        const [body] = parseChildren(new X509Certificate(pem).raw);
        const fields = parseChildren(requireElement(body).raw).map(({ raw }) => raw);
        const numbered = sequence(...fields.with(1, Buffer.from("02021001", "hex")));
        return encodePem("CERTIFICATE", await addSignature(numbered, signerOf(key)));
    };
    await up({ server: await renumber(await sign("server", 600), tiers.intermediate), inUse: ["1001"] });
    expect(readState()).toBe("ok");
    const printed = await up({ intermediate: await renumber(await sign("intermediate", 2000), tiers.root) });
    expect(readState()).toBe("attention");
    await up({ inUse: [...(printed.match(/(?<=add ")\w+/g) ?? [])] });
    expect(readState()).toBe("ok");
});

test("removing `signed` names the certificates that are forgotten, and leaving the root keeps them", async () => {
    const { tiers, sign, up, files, stack } = await deployPki();
    const serialNumber = readSerial(files.server);
    await up({ server: await sign("server", 600) });
    const leave = async (signed: { root?: string }) => {
        const args = { intermediate: { request: tiers.intermediate.request }, server: SERVER_NAMES, signed };
        const { printed, error } = await stack.up(() => ({
            valid: new OfflineAuthority("acme", { ...args, keepSigned: false }).validCertificates,
        }));
        expect(error).toBeUndefined();
        return printed.find((text) => text.includes("the stack forgets"));
    };
    expect(await leave({ root: files.root })).toBeUndefined();
    expect(stack.outputs.valid).toContainEqual(expect.objectContaining({ serialNumber }));
    expect(await leave({})).toContain(serialNumber);
});
