/** Bad settings pass a preview, and fail a deployment with an error that names the setting and the remedy. */
import { tmpdir } from "node:os";
import { expect, it } from "@jest/globals";
import { createProvider } from "../../../../provider/engine/serve";
import { connectOutscale } from "../../../../provider/outscale/connect";
import { REGISTRY } from "../../../../provider/registry";
import { findFreePorts } from "../../../../tools/services/shared/server";
import { rejection } from "../../../support/outscale/outscale";
import { put } from "../engine/own-home";
import { useEmulator } from "./own-emulator";

type Settings = Readonly<Record<string, string | undefined>>;

const { getEmulator } = useEmulator();
const NO_KEY = { accessKeyId: undefined, secretKeyId: undefined };

async function expectRefusal(change: Settings): Promise<string> {
    const { account, endpoint, caFile, region, accessKey, secretKey } = getEmulator();
    const settings: Settings = {
        endpoint,
        caFile,
        region,
        accessKeyId: accessKey,
        secretKeyId: secretKey,
        ...change,
    };
    const { type, explain } = REGISTRY["outscale:ApiAccessRule"];
    const provider = createProvider(
        type,
        (config) => connectOutscale(config).withoutRetries(),
        undefined,
        explain,
    );
    await provider.configure({ config: { get: (key) => settings[key.replace("outscale:", "")] } });
    const before = account.snapshot();
    const { inputs, failures } = await provider.check({}, { ipRanges: ["192.0.2.1"], description: "gate" });
    expect(failures).toEqual([]);
    const { message } = await rejection(provider.create(inputs));
    expect(account.snapshot()).toBe(before);
    expect(message).not.toContain(secretKey);
    return message;
}

it.each<[string, Settings, RegExp]>([
    ["where to put credentials", NO_KEY, /access key.*(OSC_ACCESS_KEY|outscale:accessKeyId)/],
    [
        "a file that does not exist",
        { caFile: "/no/such/authority.pem" },
        /The file \/no\/such\/authority\.pem, set in (outscale:)?caFile, does not exist\. Correct/,
    ],
    [
        "a folder in place of a file",
        { x509CertPath: tmpdir(), x509KeyPath: tmpdir() },
        /set in (outscale:)?x509CertPath, is a folder\. Give the path of a file/,
    ],
    [
        "the setting for an untrusted endpoint",
        { caFile: undefined },
        /could not be verified .*set `caFile` .*to its PEM file/,
    ],
])("names %s", async (_what, settings, reason) => {
    expect(await expectRefusal(settings)).toMatch(reason);
});

it("names a profile that does not exist, and those that do", async () => {
    put(".osc/config.json", '{"default": {}, "production": {}}');
    const message = await expectRefusal({ ...NO_KEY, profile: "nowhere" });
    expect(message).toMatch(/There is no profile "nowhere" \(from (outscale:)?profile\) in .*config\.json/);
    expect(message).toContain('Use one that exists ("default" and "production"), or add it there.');
});

it("names an endpoint that nothing answers at", async () => {
    const [port = 0] = await findFreePorts(1);
    expect(await expectRefusal({ endpoint: `https://127.0.0.1:${port}/api/v1` })).toContain(
        `ReadAccounts could not be made: nothing accepts connections at 127.0.0.1:${port} (ECONNREFUSED). Check the \`endpoint\` and the \`region\``,
    );
});

it("says that an access key may have expired", async () => {
    const { account } = getEmulator();
    const state = account.snapshot();
    account.restore({
        ...state,
        keys: state.keys.map((key) => ({ ...key, ExpirationDate: account.now() - 1_000 })),
    });
    expect(await expectRefusal({})).toMatch(
        /OUTSCALE refused ReadAccounts \(HTTP 401, code 1, .*has not expired/,
    );
});
