/** A large text is stored compressed, unless that would hide a secret from the code that encrypts it. */
import { expect, test } from "@jest/globals";
import type * as pulumi from "@pulumi/pulumi";
import {
    packUnlessSecret,
    setUnwrappedSecrets,
} from "../../../../../components/shared/arguments/unwrapped-secrets";
import { packJson, unpackJson } from "../../../../../provider/shared/access/stored/packed";

const SUBJECTS = Array.from({ length: 2_000 }, (_none, index) => `repo:société/app-${index}:*`);
const LARGE = JSON.stringify(SUBJECTS);

test("a large text shrinks, and a small one stays readable", () => {
    expect(packJson(LARGE).length).toBeLessThan(LARGE.length / 4);
    expect(packJson('["a"]')).toBe('["a"]');
});

test("both forms are read, and a damaged one is no value", () => {
    expect([LARGE, packJson(LARGE)].map(unpackJson)).toEqual([SUBJECTS, SUBJECTS]);
    expect(unpackJson(packJson(LARGE).slice(0, 100))).toBeUndefined();
});

test("a text that quotes a secret of the plugin is not packed", () => {
    // The cast is safe: the resource is only a key.
    const resource = {} as pulumi.Resource;
    expect(packUnlessSecret(LARGE, resource)).toBe(packJson(LARGE));
    setUnwrappedSecrets(resource, ["repo:société/app-7:*"]);
    expect(packUnlessSecret(LARGE, resource)).toBe(LARGE);
});
