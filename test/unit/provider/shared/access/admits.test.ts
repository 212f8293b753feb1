/** Checks who is admitted by the kinds of entries that components describe. */
import { expect, test } from "@jest/globals";
import { admitsCaller, type Caller } from "../../../../../provider/shared/access/admits";
import type { Entry } from "../../../../../provider/shared/access/gate";

type Conditions = Entry["conditions"];

const EMPTY = { equals: "" };
const OPS = { principal: { equals: "ops" } };

const GATES: Readonly<Record<string, readonly Conditions[]>> = {
    "a range or a group": [
        { address: { within: "10.0.0.0/16" }, securityGroup: EMPTY },
        { address: EMPTY, securityGroup: { equals: "sg-0a" } },
    ],
    "a range or a certificate": [{ address: { within: "10.0.0.0/16" } }, { certificate: { equals: "ada" } }],
    "no source identity": [{ role: { equals: "admin" }, sourceIdentity: EMPTY }],
    "a range with exclusions": [
        { ...OPS, address: { within: "10.0.0.0/16" }, excludedAddresses: { equals: "10.0.8.? 10.0.9.0/24" } },
    ],
    "anywhere but a range": [{ ...OPS, excludedAddresses: { equals: "10.0.9.0/24" } }],
    "a pattern of addresses": [{ ...OPS, address: { like: "10.0.*" } }],
    everybody: [{}],
};

test.each<[string, Caller, boolean]>([
    ["a range or a group", { address: "10.0.4.7", securityGroup: "sg-0a" }, true],
    ["a range or a group", { address: "10.0.4.7", securityGroup: "sg-0b" }, true],
    ["a range or a group", { address: "10.1.4.7", securityGroup: "sg-0a" }, true],
    ["a range or a group", { address: "10.1.4.7", securityGroup: "sg-0b" }, false],
    ["a range or a group", { address: "10.1.4.7" }, false],
    ["a range or a group", { securityGroup: "" }, false],
    ["a range or a certificate", { certificate: "mallory" }, false],
    ["a range or a certificate", { address: "10.1.4.7" }, false],
    ["a range or a certificate", { certificate: "mallory", address: "10.0.4.7" }, true],
    ["no source identity", { role: "admin" }, true],
    ["no source identity", { role: "admin", sourceIdentity: "ada" }, false],
    ["a range with exclusions", { principal: "ops" }, true],
    ["a range with exclusions", { principal: "ops", address: "10.0.8.17" }, true],
    ["a range with exclusions", { principal: "ops", address: "10.0.8.7" }, false],
    ["a range with exclusions", { principal: "ops", address: "10.0.9.7" }, false],
    ["a range with exclusions", { address: "10.0.8.0/24" }, false],
    ["anywhere but a range", { address: "192.0.2.0/24" }, true],
    ["anywhere but a range", { address: "10.0.0.0/16" }, false],
    ["a pattern of addresses", { address: "10.0.4.7" }, true],
    ["a pattern of addresses", { address: "10.0.4.7/32" }, true],
    ["a pattern of addresses", { address: "10.1.4.7" }, false],
    ["a pattern of addresses", { address: "10.0.0.0/8" }, false],
    ["everybody", { subject: "ada" }, true],
])("%s: %j is %s", (name, caller, expected) => {
    const entries = (GATES[name] ?? []).map((conditions) => ({ who: "", how: [], conditions }));
    expect(entries).not.toEqual([]);
    const gate = { id: "main", title: "", entries, fix: "", recovery: "" };
    expect(admitsCaller(gate, caller, new Date())).toBe(expected);
});
