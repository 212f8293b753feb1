/** What `portcullis status` still lists of certificates that were renewed, replaced, revoked or rolled back. */
import { X509Certificate } from "node:crypto";
import { expect, test } from "@jest/globals";
import { readSignedExpiries } from "../../../../../provider/pki/history/expiries";
import type { ChainHistory } from "../../../../../provider/pki/replaced-chains";
import type { RecordedTrust } from "../../../../../provider/pki/trust-record";
import { parseCertificate } from "../../../../../provider/pki/x509/parsed-certificate";
import { DAY, daysFromNow, NOW } from "../../../../support/pki/certificates";
import { signList } from "../../../../support/pki/lists";
import { certified } from "../../../../support/pki/tiers";
import { deployChanges, others, renew, selectChain, tiers, useTiers } from "./fixture";

useTiers();

const parent = "urn:pulumi:prod::pki::portcullis:index:OfflineAuthority::acme";
const toDay = (time: string): number => (Date.parse(time) - NOW.getTime()) / DAY;
const readSerial = (pem: string): string => parseCertificate(pem).x509.serialNumber;

function readParts(
    history: ChainHistory,
    trust: Partial<RecordedTrust>[] = [],
    records: Parameters<typeof readSignedExpiries>[1] = [],
) {
    const store = (type: string, outputs: object) => ({
        type: `portcullis:pki:${type}`,
        name: type,
        parent,
        outputs,
    });
    const stored = trust.map((record) =>
        store("TrustRecord", { roots: history.certificates.root, lists: [], ...record }),
    );
    return readSignedExpiries(
        [store("CertificateRequest", {}), store("SignedCertificates", history), ...stored],
        records,
    );
}
const select = (kind: string | undefined, ...args: Parameters<typeof readParts>) =>
    readParts(...args).flatMap(({ expiries = [] }) => expiries.filter((expiry) => expiry.kind === kind));
const listDeadlines = (history: ChainHistory, ...inUse: string[]) =>
    select("handover", history, [{ inUse }]).map(({ at }) => toDay(at));
const listReplaced = (...args: Parameters<typeof readParts>) =>
    select("replaced", ...args).map(({ what, renewal }) => `${what}: ${renewal}`);

test("a server may have any chain since the last one that was confirmed", async () => {
    const [second, third] = [await renew("server", 400), await renew("server", 500)];
    const history = deployChanges([10, { server: second }], [20, { server: third }]);
    expect(listDeadlines(history)).toEqual([300, 400]);
    expect(listDeadlines(history, readSerial(third).slice(-7), "")).toEqual([300, 400]);
    expect(listDeadlines(history, `serial=${readSerial(second).toLowerCase()}`)).toEqual([400]);
    expect(listDeadlines(history, readSerial(third).slice(-8))).toEqual([]);
});

test("a chain that had expired is awaited only until the next renewal", async () => {
    const late = [350, { server: await renew("server", 700) }] as const;
    expect(listDeadlines(deployChanges(late))).toEqual([300]);
    expect(listDeadlines(deployChanges(late, [360, { server: await renew("server", 800) }]))).toEqual([700]);
});

test("a renewed intermediate must reach the server too, and a confirmation of the server does not cover it", async () => {
    const intermediate = await renew("intermediate", 2000);
    const history = deployChanges([10, { intermediate }]);
    expect(listDeadlines(history, readSerial(tiers.server.pem))).toEqual([300]);
    expect(listDeadlines(history, readSerial(intermediate))).toEqual([]);
});

test("a VaultCluster confirms a chain once it has all of it", async () => {
    const server = await renew("server", 400);
    const count = (...pems: string[]) => {
        const expiries = pems.map((pem) => ({
            what: "",
            at: "",
            renewal: "",
            fingerprint: parseCertificate(pem).x509.fingerprint256,
        }));
        const owner = { id: "vault", type: "VaultCluster", name: "vault" };
        return select("handover", deployChanges([10, { server }]), [], [{ owner, expiries }]).length;
    };
    expect([count(tiers.server.pem, tiers.intermediate.pem), count(server, tiers.intermediate.pem)]).toEqual([
        1, 0,
    ]);
});

test("a root that was renewed for its key must reach the clients, unless it ends sooner", async () => {
    const root = await renew("root", 4000);
    const history = deployChanges([10, { root }]);
    expect(listDeadlines(history, readSerial(root))).toEqual([3000]);
    expect(listDeadlines(history, parseCertificate(root).x509.fingerprint256)).toEqual([]);
    expect(listReplaced(history)).toEqual([expect.stringContaining("Install the renewed root")]);
    expect(listDeadlines(deployChanges([10, { root: await renew("root", 2500) }]))).toEqual([]);
});

test("a replaced key is remembered until it expires, and a rollback swaps the two", async () => {
    const second = await renew("server", 400, others);
    const replacedOn = (...changes: Parameters<typeof deployChanges>) =>
        select("replaced", deployChanges([10, { server: second }], ...changes)).map(({ at }) => toDay(at));
    const server = await renew("server", 900);
    expect(replacedOn([299, { server }])).toEqual([300, 400]);
    expect(replacedOn([300, { server }])).toEqual([400]);
    expect(replacedOn([20, { server: tiers.server.pem }])).toEqual([400]);
});

test("a replaced chain stays in use for the overlap, but not beyond its end", async () => {
    const server = await renew("server", 900);
    const ends = [10, 299.5].map((day) => deployChanges([day, { server }]).replaced?.[0]?.inUseUntil ?? "");
    expect(ends.map(toDay)).toEqual([11, 300]);
});

test.each([
    ["names a list", "http://pki.example.org/list.crl", 0],
    ["names none", undefined, 1],
])("a revoked key whose certificate %s", async (_title, crlUrl, count) => {
    const leaked = await certified("server", others.server.request, tiers.intermediate, { crlUrl });
    const history = deployChanges([10, { server: leaked }], [20, { server: tiers.server.pem }]);
    const der = await signList(tiers.intermediate, [leaked], undefined, NOW);
    expect(listReplaced(history)).toEqual([expect.stringContaining(`--revoke-serial ${readSerial(leaked)}`)]);
    expect(listReplaced(history, [{ lists: [{ label: "", url: "", der, nextUpdate: "" }] }])).toHaveLength(
        count,
    );
});

test("the keys below a former root work until the deployment that drops it has finished", () => {
    const history = deployChanges([10, selectChain(others)]);
    const both = { roots: others.root.pem + tiers.root.pem };
    const keys = [
        expect.stringContaining("server's replaced key"),
        expect.stringContaining("intermediate's replaced key"),
    ];
    expect(listReplaced(history, [both])).toEqual([
        ...keys,
        expect.stringContaining("Wait until 2026-06-26"),
    ]);
    expect(listReplaced(history, [{ revision: 2 }, both])).toEqual([
        ...keys,
        expect.stringContaining("Finish the last change"),
    ]);
    expect(listReplaced(history, [{ revision: 2 }])).toEqual([
        expect.stringContaining("no longer trusts it"),
    ]);
});

test("a renewal begins with the highest authority that ends too soon", async () => {
    const describeServer = (change: object) =>
        select(undefined, { certificates: { ...selectChain(tiers), ...change } }).find(({ what }) =>
            what.includes("server"),
        )?.renewal;
    const intermediate = await renew("intermediate", 389);
    expect(describeServer({ intermediate: await renew("intermediate", 390) })).toMatch(/^Sign/);
    expect(describeServer({ intermediate })).toMatch(/^Renew the intermediate first/);
    expect(describeServer({ intermediate, root: await renew("root", 389) })).toMatch(
        /^Replace the root first/,
    );
});

test("a damaged chain or list is reported as unread", () => {
    const certificates = selectChain(tiers);
    const listUnread = (...args: Parameters<typeof readParts>) =>
        readParts(...args).flatMap(({ unread = [] }) => unread.map(({ name }) => name));
    expect(
        listUnread({
            certificates,
            replaced: [{ chain: "damaged", inUseUntil: daysFromNow(1).toISOString() }],
        }),
    ).toEqual(["SignedCertificates"]);
    expect(
        listUnread({ certificates }, [{ lists: [{ label: "", url: "", der: "AAAA", nextUpdate: "" }] }]),
    ).toEqual(["TrustRecord"]);
});

test("a confirmation does not pass to a new certificate whose serial number ends alike", async () => {
    const serial = readSerial(tiers.server.pem);
    const der = parseCertificate(await renew("server", 400)).x509.raw;
    const [own, ending] = [
        Buffer.from(new X509Certificate(der).serialNumber, "hex"),
        Buffer.from(serial.slice(-8), "hex"),
    ];
    const changed = Buffer.from(der);
    ending.copy(changed, der.indexOf(own) + own.length - ending.length);
    const server = new X509Certificate(changed);
    const history = deployChanges([10, { server: server.toString() }]);
    expect(listDeadlines(history, serial.slice(-8))).toEqual([300]);
    expect(listDeadlines(history, server.fingerprint256)).toEqual([]);
});
