/** Which earlier certificates a client may still depend on, and which changes of the rules end one of them. */
import { expect, test } from "@jest/globals";
import {
    acceptsCertificate,
    type CertificateRule,
} from "../../../../../provider/outscale/certificates/admission";
import { findUnconfirmedLosses } from "../../../../../provider/outscale/certificates/handover";
import {
    applyConfirmations,
    dropExpired,
    findDeadline,
    mergeHistories,
    type CertificateList,
    type ListedCertificate,
} from "../../../../../provider/pki/clients/history";
import { daysFromNow, NOW } from "../../../../support/pki/certificates";

/** The day on which a certificate ends is also its serial number. */
type Item = number | (Partial<ListedCertificate> & { readonly day: number });

function buildHistory(...items: Item[]): CertificateList {
    return items.map((item, index) => {
        const { day, ...changes } = typeof item === "number" ? { day: item } : item;
        return {
            holder: "ada",
            commonName: "ada",
            serialNumber: String(day),
            keyFingerprint: "key",
            issuer: "old",
            notAfter: daysFromNow(day).toISOString(),
            status: index === items.length - 1 ? "current" : "earlier",
            ...changes,
        };
    });
}
const listDays = (list: CertificateList) => list.map(({ serialNumber }) => Number(serialNumber));

test.each<[string, Item[], number | undefined]>([
    ["the first to end, whatever the order of issue", [30, 10, 20, 90], 10],
    ["not one that has just ended, if another works", [0, 20, 90], 20],
    ["not one that the rules refuse, if another works", [{ day: 10, isRefused: true }, 20, 90], 20],
    [
        "none from before the last confirmed one",
        [{ day: 10, inUse: true }, { day: 20, inUse: false }, 30, 90],
        20,
    ],
    ["the last, if all have ended", [-20, -10, 90], -10],
    ["none from before a removal", [{ day: 10, status: "removed" }, 90], undefined],
    ["none after the confirmation", [10, { day: 90, inUse: true }], undefined],
    ["back if the confirmation is withdrawn", [10, { day: 90, inUse: false }], 10],
    ["gone for good once it has also ended", [-10, { day: 90, inUse: false }], undefined],
])("the deadline is %s", (_title, items, day) => {
    expect(findDeadline(buildHistory(...items), NOW)?.serialNumber).toBe(day?.toString());
});

test.each<[Item[], number[]]>([
    [
        [-30, -20, -10],
        [-20, -10],
    ],
    [
        [0, 10, 90],
        [10, 90],
    ],
    [[-10, { day: 90, inUse: true }], [90]],
    [[{ day: -10, status: "removed" }, 90], [90]],
])("of %j, the list keeps %j", (items, kept) => {
    expect(listDays(dropExpired(buildHistory(...items), NOW))).toEqual(kept);
});

test("a client who returns with the same end does not revive the removed certificate", () => {
    const merge = (old: Partial<ListedCertificate>) =>
        mergeHistories(buildHistory({ day: 90, ...old }), new Map([["ada", buildHistory(90)]])).map(
            ({ status }) => status,
        );
    expect(merge({ serialNumber: "", status: "removed" })).toEqual(["removed", "current"]);
    expect(merge({ serialNumber: "" })).toEqual(["current"]);
    expect(merge({ keyFingerprint: "other" })).toEqual(["earlier", "current"]);
});

test("an empty entry of `inUse` confirms no certificate that is yet to be issued", () => {
    expect(applyConfirmations(buildHistory({ day: 90, serialNumber: "" }), [""])[0]?.inUse).toBeUndefined();
});

const rule = (changes: Partial<CertificateRule> = {}): CertificateRule => ({
    issuers: ["old"],
    cns: [],
    ipRanges: [],
    ...changes,
});

test.each<[Partial<CertificateRule>, Partial<ListedCertificate>, boolean]>([
    [{ issuers: [undefined] }, {}, true],
    [{ issuers: ["new"] }, { issuer: undefined }, true],
    [{ cns: ["ben"] }, { commonName: "" }, true],
    [{ cns: ["ben"] }, {}, false],
    [{ issuers: [] }, { issuer: undefined }, false],
])("what is unknown may get in: %j and %j", (criteria, changes, isAccepted) => {
    expect(
        buildHistory({ day: 10, ...changes }).map((item) => acceptsCertificate(rule(criteria), item)),
    ).toEqual([isAccepted]);
});

test.each<[string, Item, Partial<CertificateRule>[], number[]]>([
    ["the authority goes", 10, [], [90]],
    ["it has expired anyway", 0, [], []],
    ["the authority stays", 10, [{}], []],
    ["it stays for a part of the addresses", 10, [{ ipRanges: ["10.0.0.0/25"] }], [90]],
    ["a backup rule admits all its addresses", 10, [{ issuers: [], ipRanges: ["10.0.0.0/16"] }], []],
    ["a backup rule admits others", 10, [{ issuers: [], ipRanges: ["10.1.0.0/16"] }], [90]],
    ["it had lost its access before", { day: 10, issuer: "older" }, [], []],
])("a protected client's earlier certificate, if %s", (_title, earlier, remaining, toConfirm) => {
    const list = buildHistory(
        earlier,
        { day: 90, issuer: "new" },
        { day: 99, issuer: "new", serialNumber: "" },
    );
    const updated = {
        list,
        rules: [{ issuers: ["new"] }, ...remaining].map(rule),
        recipients: new Set<string>(),
        given: new Set<string>(),
    };
    const protect = [{ name: "ada", sourceIp: "10.0.0.0/24" }];
    expect(
        listDays(findUnconfirmedLosses(updated, [rule({ issuers: ["old", "new"] })], protect, NOW)),
    ).toEqual(toConfirm);
});
