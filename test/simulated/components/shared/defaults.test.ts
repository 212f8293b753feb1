/** What the reference says that an argument is unless given: with it, a component declares what it declares without it. */
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { afterAll, expect, test } from "@jest/globals";
import { z } from "zod";
import { REGISTRY } from "../../../../provider/registry";
import type { TypeToken } from "../../../../provider/catalogue";
import { withAdvice } from "../../../support/shared/advice";
import { tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import { DRILL, EXISTING_BUCKET } from "../../../support/vault/snapshot/backup-arguments";
import { LEAST, removeMaterial } from "../../../unit/components/vault/vault-pki/fixture";
import { classOf, declareChildren } from "../../../unit/components/shared/declare";
import { isPassedThrough, programs, type Bag } from "../../../unit/components/shared/programs";

afterAll(removeMaterial);

const PAGES = "docs/reference";

/** Filled in further on: by the provider, which also looks at other inputs, or by AWS or Kubernetes. */
const FILLED_IN_LATER = [
    "authority.validity",
    "clients.*.keyAlgorithm",
    "bundles.*.iterations",
    "onlyClients",
    "roles.*.path",
    "pod.tolerations[].operator",
];

interface Default {
    readonly path: string;
    readonly value: unknown;
}

/** Those that a page names in so many words: text in quotes, a number, true or false. */
function defaultsOn(page: string): readonly Default[] {
    const [args = ""] = readFileSync(join(PAGES, page), "utf8").split("## Outputs");
    return [...args.matchAll(/^\| \**`([^`]+)`\** \| `(.*?)` \| (.*) \|$/gm)].flatMap(
        ([, path = "", type = "", said = ""]) => {
            const found =
                /\bDefault: ("[^"<]*"|\d+|true|false)(?!\w|, "| or )/.exec(said)?.[1] ??
                /(?:^|[.,:;] )("[^"<]*"|\d+|[Tt]rue|[Ff]alse) unless given/.exec(said)?.[1];
            if (found === undefined) return [];
            const value: unknown = JSON.parse(found.startsWith('"') ? found : found.toLowerCase());
            return [{ path, value: type === "string" ? String(value) : value }];
        },
    );
}

/** With the value at a path; nothing where there is no object to hold it. */
function withValue(args: unknown, [step = "", ...rest]: readonly string[], value: unknown): unknown {
    if (typeof args !== "object" || args === null) return undefined;
    const key = step === "*" || step === "[]" ? (Object.keys(args)[0] ?? "") : step;
    const given = args as Bag;
    const within = rest.length === 0 ? value : withValue(given[key], rest, value);
    if (within === undefined || (rest.length === 0 && key in given)) return undefined;
    return Array.isArray(args) ? [within, ...args.slice(1)] : { ...given, [key]: within };
}

async function declared(name: string, args: Bag): Promise<unknown> {
    const found = await declareChildren(name, (opts) => new (classOf(name))("example", args, opts));
    return found.map((child) => ({ ...child, inputs: withDefaults(child.inputs) }));
}

/** As the provider reads them, where a resource is served by this package. */
function withDefaults(inputs: Readonly<Bag>): Readonly<Bag> {
    const token = /provider\("(.+)"\)/.exec(String(inputs.__provider))?.[1];
    if (token === undefined) return inputs;
    const { schema: all } = REGISTRY[token as TypeToken].type;
    const defaults = Object.entries(all.shape).flatMap(([key, schema]) => {
        const { success, data } = z.safeParse(schema as z.ZodType, undefined);
        return success && data !== undefined ? [[key, data]] : [];
    });
    return { ...Object.fromEntries(defaults), ...inputs };
}

/** More programs, for arguments that exclude those in `programs`, or that would slow the other tests down. */
function listVariants(all: ReturnType<typeof programs>): ReturnType<typeof programs> {
    const auth = { jwt: { role: "example" } };
    const caBundle = readFileSync("test/fixtures/released-0.1.0/root.pem", "utf8");
    const vault = { address: "https://vault.example.org:8200", path: "pki/sign/server", caBundle, auth };
    const issuer = { name: "vault", kind: "ClusterIssuer", limits: { domains: ["example.org"] } };
    return {
        GatewayTls: [{ ...all.GatewayTls?.[1], issuer, certificates: { "gateway-tls": { issuer } } }],
        CertIssuers: [
            {
                certManager: { existingVersion: "v1.21.3" },
                vault: { vault: { ...vault, limits: { domains: ["example.org"] } } },
            },
        ],
        DevelopmentVault: [{ ...all.DevelopmentVault?.[0], image: { owner: "self", name: "own-*" } }],
        OfflineAuthority: [
            {
                ...all.OfflineAuthority?.[0],
                revocation: { url: "http://pki.example.org", bucketName: "pki.example.org" },
            },
        ],
        VaultBackup: [
            { ...all.VaultBackup?.[1], auth, drill: { ...DRILL, auth }, copyTo: { region: "eu-west-1" } },
            { ...all.VaultBackup?.[0], ...EXISTING_BUCKET, drill: undefined },
        ],
        VaultCluster: [{ ...all.VaultCluster?.[0], audit: {} }],
        VaultPki: [
            { ...LEAST, workloads: { certManager: {}, backup: { name: "backup", namespace: "vault" } } },
        ],
    };
}

const pages = readdirSync(PAGES).filter(
    (file) => file.endsWith(".md") && !["README.md", "exit-codes.md", "limits.md"].includes(file),
);
test.each(pages)("the defaults on %s are those of the component", async (page) => {
    const name = /^# (\w+)/.exec(readFileSync(join(PAGES, page), "utf8"))?.[1] ?? "";
    const all = defaultsOn(page).filter(({ path }) => !isPassedThrough(name, path));
    const untried = new Set(all.map(({ path }) => path));
    const wrong: string[] = [];
    const common = programs(await tlsFiles());
    for (const args of [common, listVariants(common)].flatMap((table) => table[name] ?? [])) {
        const without = await declared(name, args);
        for (const { path, value } of all) {
            const given = withValue(args, path.replaceAll("[]", ".[]").split("."), value);
            if (given === undefined) continue;
            const found = await declared(name, given as Bag).catch((error: unknown) => {
                // It belongs to another form of its object, which another program has.
                if (
                    !/Only valid with|Cannot be combined with|argument has no effect with|With existingBucket,/.test(
                        String(error),
                    )
                )
                    throw error;
            });
            if (found === undefined) continue;
            untried.delete(path);
            const same = isDeepStrictEqual(found, without);
            if (!same && !FILLED_IN_LATER.includes(path)) wrong.push(`${path}: ${String(value)}`);
        }
    }
    withAdvice(
        `Correct the default in args.ts or schema.ts of ${name}. If a service fills it in, add it to FILLED_IN_LATER in ${__filename}.`,
        () => {
            expect(wrong).toEqual([]);
        },
    );
    withAdvice(
        `No program of ${name} has the object for these defaults. Add one to listVariants in ${__filename}.`,
        () => {
            expect([...untried]).toEqual([]);
        },
    );
});
