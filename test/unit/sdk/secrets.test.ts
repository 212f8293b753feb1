/** Every resource type's secrets reach the engine marked as secret, from the program and from the plugin. */
import { promisify } from "node:util";
import { describe, expect, it } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { DynamicResource } from "../../../provider/engine/classes/dynamic";
import { SECRET_INPUTS } from "../../../provider/engine/engine-names";
import { InitializationError, type ResourceProvider } from "../../../provider/engine/serve";
import { RESOURCE_TYPES, type TypeToken } from "../../../provider/catalogue";
import { Provider } from "../../../sdk";
import { createResourceHandlers } from "../../../sdk/plugin/resources";
import { unwrapProperties, wrapSecrets, type PropertyMap } from "../../../sdk/plugin/values";
import { simulate } from "../../support/shared/ordinary/simulate";
import { deployToState } from "./testing/fixture";

const API = ["clientCertificates"];

/** Repeats the declarations, so that a secret that is dropped there fails here. */
const SECRETS: Readonly<Record<TypeToken, readonly string[]>> = {
    "outscale:Ca": API,
    "outscale:ApiAccessRule": API,
    "outscale:ApiAccessRuleRecord": API,
    "outscale:RetiredApiAccessRule": API,
    "outscale:ApiAccessPlan": [...API, "formerCertificates"],
    "outscale:ApiAccessProof": ["probe", ...API],
    "outscale:AccessKey": ["secretKey", ...API],
    "outscale:KeyAudit": API,
    "outscale:ApiAccessPolicy": ["probe", ...API],
    "outscale:SdkProfile": ["secretKey", "clientCertificate", "digest", "found"],
    "pki:CertificateAuthority": ["privateKeyPem"],
    "pki:ClientCertificate": ["privateKeyPem", "authorityPrivateKeyPem", "credentials"],
    "pki:CertificateRequest": ["privateKeyPem", "previous"],
    "pki:SignedCertificates": [],
    "pki:TrustRecord": [],
    "pki:Pkcs12Bundle": ["privateKeyPem", "password", "pkcs12"],
    "vault:VaultInitialization": [
        "encryptedShares",
        "shareChange",
        "formerShares",
        "unfinished",
        "development",
    ],
    "vault:TlsFilesCheck": [],
    "vault:NodeRelease": [],
    "shared:AccessRecord": ["history", "secretAccess"],
    "shared:LeftoverCheck": [],
    "shared:Refusal": [],
    "shared:StateLookup": [],
    "aws:CliProfile": ["digest", "found"],
    "cloudhsm:QuorumPolicy": [],
    "cloudhsm:ApprovedOperation": [],
};

class AnyResource extends DynamicResource {
    constructor(token: TypeToken, inputs: object) {
        super(token, "main", inputs, { additionalSecretOutputs: ["chosen"] });
    }
}

const listSecrets = (properties: PropertyMap = {}): string[] =>
    [...unwrapProperties(properties).secrets].sort();

type Response = Record<"getInputs" | "getProperties", () => { toJavaScript(): PropertyMap }>;

/** Calls a handler of the plugin with the same properties in every field of the request. */
function callPlugin(
    token: TypeToken,
    provider: object,
    method: string,
    properties: PropertyMap,
    isPreview = false,
): Promise<Response> {
    const resource = {
        declaration: RESOURCE_TYPES[token],
        provider: provider as ResourceProvider,
        label: "main",
    };
    const handlers = createResourceHandlers(() => Promise.resolve(resource));
    const getStruct = () => ({ toJavaScript: () => properties });
    const request = {
        ...Object.fromEntries(
            ["getOlds", "getNews", "getInputs", "getProperties"].map((name) => [name, getStruct]),
        ),
        getUrn: () => "urn",
        getId: () => "id",
        getTimeout: () => 0,
        getPreview: () => isPreview,
    };
    const handle = handlers[method] as (
        call: object,
        reply: (error: unknown, response: Response) => void,
    ) => void;
    return promisify(handle)({ request });
}

describe.each(Object.keys(SECRETS).filter((token) => !/:(Refusal|StateLookup)$/.test(token)) as TypeToken[])(
    "%s",
    (token) => {
        /** `chosen` is a property that the user has made secret. */
        const expected = [...SECRETS[token], "chosen"].sort();
        const values = Object.fromEntries([...expected, "plain"].map((name) => [name, "value"]));
        const given = wrapSecrets(values, ["chosen"]);
        const answer = () =>
            Promise.resolve({
                id: "id",
                inputs: values,
                outs: values,
                props: values,
                failures: [],
                changed: [],
            });
        const provider = {
            check: answer,
            diff: answer,
            create: answer,
            read: answer,
            update: answer,
            import: answer,
        };

        it("is declared with its secret inputs and outputs", async () => {
            const { state } = await simulate(
                new Map(),
                () => new AnyResource(token, { ...values, chosen: pulumi.secret("value") }),
            );
            const resource = [...state.values()].at(-1);
            expect(listSecrets(resource?.inputs)).toEqual(expected);
            expect(resource?.secretOutputs?.toSorted()).toEqual(expected);
        });

        it("has them marked in every answer of the plugin", async () => {
            const call = (method: string, isPreview = false) =>
                callPlugin(token, provider, method, given, isPreview);
            const answers = {
                check: (await call("check")).getInputs(),
                create: (await call("create")).getProperties(),
                plannedCreate: (await call("create", true)).getProperties(),
                update: (await call("update")).getProperties(),
                plannedUpdate: (await call("update", true)).getProperties(),
                read: (await call("read")).getProperties(),
                readInputs: (await call("read")).getInputs(),
            };
            for (const [name, struct] of Object.entries(answers))
                expect([name, listSecrets(struct.toJavaScript())]).toEqual([name, expected]);
            const imported = await callPlugin(token, provider, "read", {});
            for (const struct of [imported.getInputs(), imported.getProperties()])
                expect(listSecrets(struct.toJavaScript())).toEqual(SECRETS[token].toSorted());
        });

        it.each(["create", "update"])("has them marked in the state of a failed %s", async (method) => {
            const error = new InitializationError("id", values, ["Half done."]);
            await expect(
                callPlugin(token, { [method]: () => Promise.reject(error) }, method, given),
            ).rejects.toMatchObject({ message: "Half done." });
            expect(listSecrets(error.properties)).toEqual(expected);
        });
    },
);

it("tells a provider behind the plugin which inputs are secret", async () => {
    const check = (_olds: unknown, inputs: unknown) => Promise.resolve({ inputs, failures: [] });
    const given = wrapSecrets({ approvers: [], protect: [] }, ["protect"]);
    const response = await callPlugin("cloudhsm:QuorumPolicy", { check }, "check", given);
    expect(response.getInputs().toJavaScript()[SECRET_INPUTS]).toEqual(["protect"]);
});

it.each([
    [false, ["outscale:accessKeyId", "outscale:secretKeyId"]],
    [true, ["accessKeyId", "secretKeyId"]],
])("marks a Provider's keys (plugin: %s)", async (isPlugin, expected) => {
    const program = () =>
        new Provider("other", { region: "eu-west-2", accessKeyId: "id", secretKeyId: "key" });
    const resources = await deployToState(program, { config: { "portcullis:plugin": isPlugin } });
    expect(listSecrets(resources.at(-1)?.inputs)).toEqual(expected);
});
