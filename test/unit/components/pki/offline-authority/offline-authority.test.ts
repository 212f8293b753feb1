/** OfflineAuthority keeps private keys from the engine, has its certificates checked, and pairs each with its own key. */
import { beforeAll, afterEach, beforeEach, expect, jest, test } from "@jest/globals";
import { mock } from "node:test";
import * as pulumi from "@pulumi/pulumi";
import { buildListTemplate, createList } from "../../../../../cli/pki/sign/list-template";
import { parseCertificate } from "../../../../../provider/pki/x509/parsed-certificate";
import { deploy } from "../../../../../sdk/testing";
import { OfflineAuthority, type OfflineAuthorityArgs } from "../../../../../sdk/vault";
import { NOW } from "../../../../support/pki/certificates";
import { certified, makeTiers, SERVER_NAMES, signerOf, type Tiers } from "../../../../support/pki/tiers";
import { childrenWith } from "../../../../support/shared/components/children";

type Change = Partial<OfflineAuthorityArgs>;

const url = "http://pki.example.org/";
let tiers: Tiers;
let other: Tiers;
beforeAll(async () => {
    [tiers, other] = [await makeTiers(), await makeTiers()];
});
beforeEach(() => {
    mock.timers.enable({ apis: ["Date"], now: NOW });
    for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
});
afterEach(() => {
    mock.timers.reset();
    jest.restoreAllMocks();
});

const getSigned = () => ({
    root: tiers.root.pem,
    intermediate: tiers.intermediate.pem,
    server: tiers.server.pem,
});
const declare = (change: Change = {}, opts: pulumi.ComponentResourceOptions = {}) =>
    new OfflineAuthority(
        "pki",
        {
            intermediate: { request: tiers.intermediate.request },
            server: SERVER_NAMES,
            signed: getSigned(),
            ...change,
        },
        opts,
    );

test.each<[string, () => Change]>([
    ["signed.root: It contains a private key", () => ({ signed: { root: tiers.root.key + tiers.root.pem } })],
    [
        "intermediate.request: It contains a private key",
        () => ({ intermediate: { request: tiers.intermediate.request + tiers.root.key } }),
    ],
    [
        "trustedRoots[0]: It contains a private key",
        () => ({ trustedRoots: [tiers.root.key + tiers.root.pem] }),
    ],
    ["larger than 16 MB", () => ({ trustedRoots: ["-".repeat(16 * 1024 * 1024 + 1)] })],
    ["key is missing", () => ({ intermediate: {} })],
    [
        "cannot be combined",
        () => ({
            intermediate: {
                request: tiers.intermediate.request,
                privateKeyFile: { path: "key.pem", passphraseVariable: "NAME" },
            },
        }),
    ],
    ["needs `bucketName`", () => ({ revocation: { url, vpcEndpointIds: ["vpce-1"] } })],
    ["region: This argument needs `bucketName`", () => ({ revocation: { url, region: "eu-west-3" } })],
    ["at least one endpoint", () => ({ revocation: { url, bucketName: "lists", vpcEndpointIds: [] } })],
    ["revocation.bucketName: Invalid name", () => ({ revocation: { url, bucketName: "Lists" } })],
])("refuses before it declares a child: %s", async (reason, getChange) => {
    const names: string[] = [];
    const transformations = [({ name }: pulumi.ResourceTransformationArgs) => void names.push(name)];
    const message = await deploy(() => declare(getChange(), { transformations })).then(
        () => "accepted",
        String,
    );
    expect(message).toContain(reason);
    expect(message).not.toContain(tiers.root.key.split("\n")[1]);
    expect(names).toEqual(["pki"]);
});

test.each<[string, () => Change, RegExp]>([
    [
        "that another root signed",
        () => ({ signed: { ...getSigned(), root: other.root.pem } }),
        /not issued by signed\.root/,
    ],
    [
        "with wider constraints than declared",
        () => ({
            intermediate: { request: tiers.intermediate.request, permittedDnsDomains: ["vault.example.org"] },
        }),
        /signed\.intermediate: .*constrain/i,
    ],
])("hands out no files with an intermediate %s", async (_what, getChange, reason) => {
    const received: string[] = [];
    const program = () =>
        declare(getChange()).whenSigned((files) =>
            [files["vault.pem"], files["vault-key.pem"]].map((file) =>
                file.apply((pem) => received.push(pem)),
            ),
        );
    await expect(deploy(program)).rejects.toThrow(reason);
    expect(received).toEqual([]);
});

test("keeps the request of the certificate in use while newer ones wait for a signature", async () => {
    const program = (change: Change) => () => ({ request: declare(change).requests.server });
    const stack = await deploy(program({ signed: {} }));
    const inUse = String(stack.outputs.request);
    const signed = { ...getSigned(), server: await certified("server", inUse, tiers.intermediate) };
    for (const generation of [2, 3])
        await stack.update(program({ signed, server: { ...SERVER_NAMES, generation } }));
    expect(stack.resources.find(({ name }) => name === "pki-signed")?.inputs.requests).toEqual({
        intermediate: [tiers.intermediate.request],
        server: [stack.outputs.request, inUse],
    });
});

test("hands out the key of the request that the certificate answers, as a secret", async () => {
    let key = pulumi.output("");
    const outputs = {
        requestPem: "new",
        privateKeyPem: "new key",
        previous: [{ requestPem: "old", privateKeyPem: "old key" }],
        answered: { server: 1 },
    };
    const found = await childrenWith(
        (opts) => {
            const authority = declare({}, opts);
            key = authority.tls?.privateKey ?? key;
            return authority;
        },
        { outputs },
    );
    expect(await new Promise((resolve) => key.apply(resolve))).toBe("old key");
    expect(await pulumi.isSecret(key)).toBe(true);
    expect(found.find(({ name }) => name === "pki-server-request")?.secretOutputs).toEqual(
        expect.arrayContaining(["privateKeyPem", "previous"]),
    );
});

test("publishes the lists, and nothing else, before the certificates that name them", async () => {
    const template = buildListTemplate({ authority: parseCertificate(tiers.root.pem), revoke: [], now: NOW });
    const lists = { root: (await createList(template, signerOf(tiers.root.key))).toString("base64") };
    const declared: pulumi.ResourceTransformationArgs[] = [];
    const transformations = [(args: pulumi.ResourceTransformationArgs) => void declared.push(args)];
    const { resources } = await deploy(
        () => declare({ revocation: { url, bucketName: "lists", lists } }, { transformations }).stage,
    );
    const listDependencies = async (child: string) => {
        const dependsOn: unknown[] = [
            await declared.find(({ name }) => name === child)?.opts.dependsOn,
        ].flat();
        return declared.filter(({ resource }) => dependsOn.includes(resource)).map(({ name }) => name);
    };
    expect(await listDependencies("pki-signed")).toEqual(["pki-trust"]);
    expect(await listDependencies("pki-trust")).toEqual([
        expect.stringMatching(/\.crl$/),
        "pki-lists-policy",
    ]);
    expect(await listDependencies("pki-lists-policy")).toEqual(["pki-lists-access"]);
    const onAws = declared.filter(({ type }) => type.startsWith("aws:"));
    expect(onAws.map(({ opts }) => opts.retainOnDelete)).toEqual([true, true, true, true]);
    const getInputs = (child: string) => resources.find(({ name }) => name === child)?.inputs;
    expect(getInputs("pki-lists-access")).toMatchObject({ blockPublicAcls: true, ignorePublicAcls: true });
    expect(JSON.parse(String(getInputs("pki-lists-policy")?.policy))).toMatchObject({
        Statement: [{ Action: ["s3:GetObject"], Resource: ["arn:aws:s3:::lists/*.crl"] }],
    });
});

const READ_LISTS = {
    Sid: "ReadLists",
    Effect: "Allow",
    Principal: { AWS: "*" },
    Action: "s3:GetObject",
    Resource: "arn:aws:s3:::lists/*.crl",
};

test("names the way to take over a retained bucket, and then publishes in its region", async () => {
    const program = (more: object) => () =>
        declare({ signed: {}, revocation: { url, bucketName: "lists", ...more } }).stage;
    const changed: string[] = [];
    const policy = JSON.stringify({ Statement: [READ_LISTS] });
    const aws = {
        mocks: {
            newResource: ({ name }: { name: string }) => void changed.push(name),
            call: ({ token }: { token: string }) =>
                token.endsWith(":getBucketPolicy") ? { policy } : undefined,
        },
    };
    await expect(deploy(program({}), aws)).rejects.toThrow(/exists already.*revocation\.adopt: true/s);
    expect(changed).not.toContain("pki-lists");
    const region = "eu-north-1";
    const stack = await deploy(program({ region, adopt: true }), aws);
    const onAws = stack.resources.filter(({ type }) => type.startsWith("aws:"));
    expect(onAws.map(({ inputs }) => inputs.region)).toEqual([region, region, region]);
    expect((await stack.preview(program({ region }), aws)).changes).toEqual([]);
    await stack.preview(program({ region, adopt: true, vpcEndpointIds: ["vpce-0123abcd"] }), aws);
    await expect(stack.preview(program({ region: "eu-west-1" }), aws)).rejects.toThrow("cannot move");
});

test("adopts the lists' bucket unless others have written its policy", async () => {
    const adopt = (getBucketPolicy: Error | { policy: string }, more = {}) =>
        deploy(
            () =>
                declare({ signed: {}, revocation: { url, bucketName: "lists", adopt: true, ...more } }).stage,
            {
                mocks: {
                    call({ token }) {
                        if (!token.endsWith(":getBucketPolicy")) return undefined;
                        if (getBucketPolicy instanceof Error) throw getBucketPolicy;
                        return getBucketPolicy;
                    },
                },
            },
        );
    const withStatements = (...Statement: object[]) => ({ policy: JSON.stringify({ Statement }) });
    const { resources } = await adopt(withStatements(READ_LISTS));
    expect(resources.map(({ name }) => name)).toContain("pki-lists-policy");
    await expect(
        adopt(withStatements(READ_LISTS, { ...READ_LISTS, Action: "s3:PutObject" })),
    ).rejects.toThrow("s3:PutObject");
    const limited = withStatements({
        ...READ_LISTS,
        Condition: { StringEquals: { "aws:SourceVpce": "vpce-0123abcd" } },
    });
    await expect(adopt(limited)).rejects.toThrow(
        /would lose.*vpce-0123abcd.*list the same ones in `revocation.vpcEndpointIds`/,
    );
    await adopt(limited, { vpcEndpointIds: ["vpce-0123abcd"] });
    await expect(adopt(new Error("AccessDenied"))).rejects.toThrow("AccessDenied");
    await expect(adopt(new Error("AccessDenied"), { adopt: false })).rejects.toThrow(
        /whether the bucket lists exists already: AccessDenied.*grant s3:GetBucketPolicy/s,
    );
    await adopt(new Error("NoSuchBucket"), { adopt: false });
    await adopt(new Error("NoSuchBucketPolicy"));
    expect(console.warn).toHaveBeenCalledWith(expect.stringContaining("lists has no policy"));
});
