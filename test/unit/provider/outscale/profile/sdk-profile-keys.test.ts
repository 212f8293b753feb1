/** SdkProfile owns only the keys that it writes. */
import { join } from "node:path";
import { describe, expect, test } from "@jest/globals";
import { createProvider } from "../../../../../provider/engine/serve";
import { sdkProfile, type SdkProfileState } from "../../../../../provider/outscale/profile/sdk-profile";
import { home, isThere, put, refusal, withOwnHome } from "../../engine/own-home";
import { CONFIG, create, destroy, inputsOf, parsed, read, SECRET, text, update } from "./folder";
import { digestValue } from "../../../../../provider/shared/canonical-json";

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

describe("a stored profile for osc-cli", () => {
    const PEM = ".osc/config.json.secure.pem";
    const pair = { certificatePem: "CERTIFICATE", privateKeyPem: "KEY" };
    const OTHER = '{"other" : { "host":"outscale.com" },\r\n';
    const ADOPTED = '{ "access_key":"OLD", "method":"GET", "version":"2019" }';

    /** Leaves the files and the state as 0.6.0 did, with a key of the user's in the profile. */
    function store(adoption: Partial<SdkProfileState> = {}): SdkProfileState {
        const written = {
            ...WRITTEN,
            ...{ endpoint: "https://gate.example", https: true, method: "POST" },
            client_certificate: join(home, PEM),
        };
        put(CONFIG, `${OTHER}"secure":${JSON.stringify({ ...written, version: "2019" })}}`);
        put(
            PEM,
            '# Written by pulumi-portcullis for the profile "secure" of config.json: do not edit.\nCERTIFICATE\nKEY\n',
        );
        const inputs = inputsOf({ client: "osc-cli", endpoint: api, clientCertificate: pair });
        return { ...inputs, digest: digestValue(written), driftedKeys: [], ...adoption };
    }

    test("is refused while the program has `client`, and is an update without it", () => {
        const check = (client?: string) => sdkProfile.check({ ...inputsOf(), client }, new Date(), {});
        expect(check("osc-cli").failures).toEqual([
            { property: "client", reason: expect.stringContaining("Remove it") },
        ]);
        expect(check().failures).toEqual([]);
        const stored = { ...inputsOf({ client: "osc-cli" }), digest: "", driftedKeys: [] };
        expect(sdkProfile.diff(stored, check().inputs, new Date())).toMatchObject({
            changed: ["client"],
            replaces: [],
        });
    });

    test("has no drift, and its update replaces only the keys that it wrote", async () => {
        const state = store();
        expect(await read(state)).toEqual(state);
        const certificate = text(PEM);
        await update(state, { endpoint: api, clientCertificate: pair });
        const files = { x509_client_cert: join(home, PEM), x509_client_key: join(home, PEM) };
        expect(parsed().secure).toEqual({ ...WRITTEN, ...files, endpoints: { api }, version: "2019" });
        expect([text().startsWith(OTHER), text(PEM)]).toEqual([true, certificate]);
    });

    test("is removed without the user's keys", async () => {
        await destroy(store());
        expect([text().startsWith(OTHER), parsed().secure]).toEqual([true, { version: "2019" }]);
        expect(isThere(PEM)).toBe(false);
    });

    test("that was adopted is given back to the byte after its update", async () => {
        await destroy(await update(store({ adopt: true, found: ADOPTED, keepsOtherKeys: true })));
        expect(text()).toBe(`${OTHER}"secure":${ADOPTED}}`);
    });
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
    const released = { ...inputsOf(SDK), digest: digestValue(WRITTEN), driftedKeys: [] };

    test("whose refresh saw the user's keys as drift keeps them", async () => {
        const seen = { ...WRITTEN, ...USERS, region: "edited" };
        save(seen);
        await update({ ...released, digest: digestValue(seen), driftedKeys: ["default", "region"] }, SDK);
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
        const print = ({ text }: { text: string }): void => void printed.push(text);
        return {
            printed,
            provider: createProvider(sdkProfile, () => undefined, undefined, undefined, print),
        };
    }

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
