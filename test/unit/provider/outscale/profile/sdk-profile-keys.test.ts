/** SdkProfile owns only the keys that it writes. */
import { describe, expect, test } from "@jest/globals";
import { createProvider } from "../../../../../provider/engine/serve";
import { sdkProfile } from "../../../../../provider/outscale/profile/sdk-profile";
import { hashProfile } from "../../../../../provider/shared/files/drift";
import { put, refusal, withOwnHome } from "../../engine/own-home";
import { CONFIG, create, destroy, inputsOf, parsed, read, SECRET, text, update } from "./folder";

withOwnHome();

const api = "https://gate.example/api/v1";
const SDK = { client: "sdk" } as const;
const WRITTEN = { access_key: "AK", secret_key: SECRET, region: "eu-west-2" };
const USERS = { default: true, access_key_v2: "V2", endpoints: { oos: "https://oos.example" } };

function save(secure: object, others: object = {}): void {
    put(CONFIG, JSON.stringify({ secure, ...others }));
}

test("the user's keys are no drift, and stay through an update, a deletion and a new creation", async () => {
    const state = await create({ ...SDK, endpoint: api });
    save({ ...WRITTEN, ...USERS, endpoints: { api, ...USERS.endpoints } });
    expect(await read(state)).toEqual(state);
    const updated = await update(state, { ...SDK, accessKeyId: "NEW" });
    expect(parsed().secure).toEqual({ ...WRITTEN, ...USERS, access_key: "NEW" });
    await destroy(updated);
    await destroy(updated);
    expect(parsed().secure).toEqual(USERS);
    await create(SDK);
    expect(parsed().secure).toEqual({ ...WRITTEN, ...USERS });
});

test("a user's profile with the same key and more is not taken without `adopt`", async () => {
    save({ ...WRITTEN, ...USERS });
    expect((await refusal(create(SDK))).code).toBe("AmbiguousMatch");
});

test("an update does not begin to write a key that the user has set, even after a refresh", async () => {
    const state = await create(SDK);
    save({ ...WRITTEN, endpoints: { api: "HIDDEN" } });
    const before = text();
    const error = await refusal(update((await read(state)) ?? state, { ...SDK, endpoint: api }));
    expect(error.problem).toContain('overwrite "endpoints.api" of the profile "secure"');
    expect(text()).toBe(before);
    save(WRITTEN);
    await update(state, { ...SDK, endpoint: api });
    expect(parsed().secure).toEqual({ ...WRITTEN, endpoints: { api } });
});

test("a change of format removes the former format's keys", async () => {
    await update(await create({ endpoint: api }), SDK);
    expect(parsed().secure).toEqual(WRITTEN);
});

describe("an adopted profile", () => {
    test("keeps its other keys, and gets back only those that were overwritten", async () => {
        save({ access_key: "OLD", ...USERS });
        const state = await update(await create({ ...SDK, adopt: true }), SDK);
        expect(parsed().secure).toEqual({ ...WRITTEN, ...USERS });
        save({ ...WRITTEN, login: "later" });
        await destroy(state);
        expect(parsed().secure).toEqual({ access_key: "OLD", login: "later" });
    });

    test("gets a value back as soon as the program no longer sets it", async () => {
        save({ endpoints: { api: "theirs" } });
        await update(await create({ ...SDK, adopt: true, endpoint: api }), SDK);
        expect(parsed().secure).toEqual({ ...WRITTEN, endpoints: { api: "theirs" } });
    });
});

describe("a state of 0.3.0", () => {
    const released = { ...inputsOf(SDK), digest: hashProfile(WRITTEN), driftedKeys: [] };

    test("whose refresh saw the user's keys as drift keeps them", async () => {
        const seen = { ...WRITTEN, ...USERS, region: "edited" };
        save(seen);
        await update({ ...released, digest: hashProfile(seen), driftedKeys: ["default", "region"] }, SDK);
        expect(parsed().secure).toEqual({ ...WRITTEN, ...USERS });
    });

    test("restores the keys that its adoption took out, but no second mark", async () => {
        const found = JSON.stringify({ access_key: "OLD", ...USERS });
        save({ ...WRITTEN, login: "later" }, { other: { default: true } });
        await destroy(await update({ ...released, found }, SDK));
        expect(parsed().secure).toEqual({ access_key: "OLD", ...USERS, default: undefined, login: "later" });
    });
});

describe("a warning", () => {
    function startProvider() {
        const printed: string[] = [];
        const print = (line: string): void => void printed.push(line);
        return {
            printed,
            provider: createProvider(sdkProfile, () => undefined, undefined, undefined, print),
        };
    }

    test("about osc-cli's format is printed once, and not for the default", async () => {
        const { provider, printed } = startProvider();
        const { inputs } = await provider.check({}, { ...inputsOf(), client: undefined });
        expect([inputs.client, printed]).toEqual(["sdk", []]);
        for (const profile of ["a", "b"]) await provider.check({}, inputsOf({ profile }));
        expect(printed).toEqual([expect.stringMatching(/^warning: .*"osc-cli" is deprecated/)]);
    });

    test("says that a rename leaves octl's mark on a profile without a key", async () => {
        const { provider, printed } = startProvider();
        const state = await create(SDK);
        save({ ...WRITTEN, default: true });
        await create({ ...SDK, profile: "renamed" });
        await provider.delete("id", { ...state });
        expect(parsed()).toEqual({ secure: { default: true }, renamed: WRITTEN });
        expect(printed).toEqual([expect.stringContaining("octl profile use")]);
    });

    test("names the kept keys on which a client fails", async () => {
        const { provider, printed } = startProvider();
        save({ access_key: "OLD", host: "outscale.com" });
        await provider.create({ ...inputsOf({ ...SDK, adopt: true }) });
        expect(printed).toEqual([expect.stringContaining('"host", on which osc-sdk-python fails')]);
    });
});
