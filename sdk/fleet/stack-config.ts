/**
 * Writes the configuration of one run to a temporary file: the fleet's settings over those of the stack's own file,
 * encrypted with the key of the stack's state. The Automation API would put secrets in CLI arguments.
 */
import { existsSync, writeFileSync } from "node:fs";
import { Document, isMap, visit, YAMLMap, type Scalar } from "yaml";
import { z } from "zod";
import { readFileText } from "../../provider/shared/input/file-text";
import { LIMITS } from "../../provider/shared/input/limits";
import { parseYamlDocument, yamlDocumentToValue } from "../../provider/shared/input/yaml";
import type { FleetStructure } from "./fleet";
import type { RunPulumi } from "./pulumi-command";
import type { ResolvedAccount, ResolvedValue } from "./values";
import { tryParseJson } from "../../provider/shared/json";

/** The fields of a stack file that name its encryption key. With Pulumi Cloud's own encryption, it has none. */
const keySchema = z
    .object({ secretsprovider: z.string(), encryptedkey: z.string(), encryptionsalt: z.string() })
    .partial();
type StackKey = z.output<typeof keySchema>;

const providerSchema = z.object({
    type: z.string(),
    state: z.object({ url: z.string(), encryptedkey: z.string(), salt: z.string() }).partial().nullish(),
});
const exportSchema = z.object({
    deployment: z.object({ secrets_providers: providerSchema.nullish() }).nullish(),
});

/** Keeps each scalar as it is written, so that Pulumi alone decides its type. */
const AS_WRITTEN = { schema: "failsafe" };
/** JSON leaves these as they are, and Pulumi's YAML parser refuses them, or takes them for line breaks. */
const NOT_FOR_YAML = /[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g;
const SCRATCH_KEY = "portcullis:scratch";

export interface StackFile {
    readonly key: StackKey;
    readonly config: YAMLMap;
    readonly environment: unknown;
}

/** Reads a `Pulumi.<stack>.yaml`. One that does not exist is empty. */
export function readStackFile(path: string): StackFile {
    const text = existsSync(path) ? readFileText(path, LIMITS.yaml) : "";
    const document = parseYamlDocument(text, `The file ${path}`, AS_WRITTEN);
    const key = keySchema.catch({}).parse(yamlDocumentToValue(document, text, `The file ${path}`));
    const config = document.get("config");
    return { key, config: isMap(config) ? config : new YAMLMap(), environment: document.get("environment") };
}

interface RunConfig {
    readonly account: ResolvedAccount;
    readonly project: string;
    readonly own: StackFile;
    /** What warnings call the stack's own file. */
    readonly stackFile: string;
    readonly secretsProvider?: string | undefined;
    readonly runPulumi: RunPulumi;
    readonly warn: (text: string) => void;
}

/** Writes the file for Pulumi's `--config-file` to `path`. It never contains an unencrypted secret. */
export async function writeRunConfig(path: string, run: RunConfig): Promise<void> {
    const { account, own, runPulumi } = run;
    // Pulumi reads `name` as `project:name`, and `package:config:name` as `package:name`.
    const qualify = (name: string): string =>
        name.includes(":") ? name.replace(":config:", ":") : `${run.project}:${name}`;
    const settings = new Map(Object.entries(account.config).map(([name, value]) => [qualify(name), value]));
    const config = new YAMLMap();
    config.items = own.config.items.filter(({ key }) => !settings.has(qualify(String(key))));
    // In flow style, an empty value is written as `key:,`, which Pulumi reads as the key "key:".
    visit(config, { Collection: (_key, node) => void (node.flow = false) });
    const ownNames = [...new Set(listNames(config.toJSON()))];
    if (ownNames.length > 0) {
        run.warn(
            `These settings come from ${run.stackFile}, not from the fleet file: ${ownNames.join(", ")}.`,
        );
    }
    const overridden = own.config.items.filter((item) => !config.items.includes(item));
    if (overridden.length > 0) {
        run.warn(
            `${run.stackFile} also has these settings of the fleet file: ${overridden.map(({ key }) => String(key)).join(", ")}. ` +
                "Delete them there, or they stay in force when the fleet file drops them.",
        );
    }
    const stateKey = await readStateKey(run);
    const write = (content: object): void => {
        const text = new Document(content, AS_WRITTEN).toString({ doubleQuotedAsJSON: true, lineWidth: 0 });
        const escape = (character: string): string =>
            `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
        writeFileSync(path, text.replaceAll(NOT_FOR_YAML, escape));
    };
    const encrypt = async (secret: string): Promise<string> => {
        // The CLI strips one trailing newline from its input, so append one to preserve the value.
        await runPulumi(["config", "set", SCRATCH_KEY, "--secret", "--config-file", path], `${secret}\n`);
        return String(readStackFile(path).config.getIn([SCRATCH_KEY, "secure"]));
    };

    const hasOtherKey =
        Object.keys(own.key).length > 0 && JSON.stringify(own.key) !== JSON.stringify(stateKey);
    const ownSecrets = new Map<Scalar, string>();
    for (const node of hasOtherKey ? findCiphertexts(config) : []) {
        write({ ...own.key, config: { [SCRATCH_KEY]: { secure: node } } });
        const json = await runPulumi(["config", "get", SCRATCH_KEY, "--json", "--config-file", path]);
        ownSecrets.set(node, z.object({ value: z.string() }).parse(tryParseJson(json)).value);
    }
    write(stateKey);
    for (const [node, secret] of ownSecrets) node.value = await encrypt(secret);
    for (const [name, setting] of settings) {
        const { literal, secrets } = "literal" in setting ? setting : toStructure(setting);
        config.set(name, parseYamlDocument(JSON.stringify(literal), name, AS_WRITTEN).contents);
        for (const { path: place, source } of secrets)
            config.setIn([name, ...place], { secure: await encrypt(source) });
    }
    // If the state had no key, Pulumi has added one to the file.
    write({
        ...readStackFile(path).key,
        environment: own.environment ?? (await listRemoteConfig(runPulumi)),
        config,
    });
}

function toStructure({ value, secret }: ResolvedValue): FleetStructure<string> {
    return secret ? { literal: "", secrets: [{ path: [], source: value }] } : { literal: value, secrets: [] };
}

/** Returns the key that encrypts the state. With any other in the stack file, Pulumi would re-encrypt the state. */
async function readStateKey({ runPulumi, own, secretsProvider: wanted, warn }: RunConfig): Promise<StackKey> {
    const { deployment } = exportSchema.parse(tryParseJson(await runPulumi(["stack", "export"])));
    const provider = deployment?.secrets_providers;
    if (!provider) return wanted?.includes("://") === true ? { secretsprovider: wanted } : own.key;
    const { url = "", encryptedkey, salt } = provider.state ?? {};
    const isKeyService = provider.type === "cloud";
    const actual = isKeyService ? url : provider.type;
    // Pulumi appends the key's version to the URL of an Azure key.
    const names = [actual, isKeyService ? url.replace(/^(azurekeyvault:.*)\/\w+/, "$1") : "default"];
    if (wanted !== undefined && !names.includes(wanted)) {
        warn(
            `The state is encrypted with the secrets provider "${actual}", not "${wanted}", and stays so. ` +
                `To change that, run \`pulumi stack change-secrets-provider "${wanted}" --stack <stack>\`.`,
        );
    }
    return isKeyService ? { secretsprovider: url, encryptedkey } : { encryptionsalt: salt };
}

/** Pulumi Cloud can keep a stack's configuration in an environment, which `--config-file` would leave out. */
async function listRemoteConfig(runPulumi: RunPulumi): Promise<readonly string[] | undefined> {
    const json = await runPulumi(["config", "env", "ls", "--json"]).catch((error: unknown) => {
        if (String(error).includes("does not support environments")) return "[]";
        throw error;
    });
    const names = z.array(z.string()).parse(tryParseJson(json));
    return names.length > 0 ? names : undefined;
}

/** Lists the settings in a map, with nested keys such as `team.members[].name`. */
function listNames(value: unknown, name?: string): readonly string[] {
    const children = typeof value === "object" && value !== null ? Object.entries(value) : [];
    if (children.length === 0 || (children[0]?.[0] === "secure" && children.length === 1))
        return name === undefined ? [] : [name];
    return children.flatMap(([key, child]) =>
        listNames(child, name === undefined ? key : Array.isArray(value) ? `${name}[]` : `${name}.${key}`),
    );
}

function findCiphertexts(config: YAMLMap): ReadonlySet<Scalar> {
    const found = new Set<Scalar>();
    visit(config, {
        Map: (_key, map) => {
            const node = map.items.length === 1 ? map.get("secure", true) : undefined;
            // Unlike a ciphertext, `secure: true` is an ordinary setting.
            if (typeof node?.value === "string" && !/^(true|false)$/i.test(node.value)) found.add(node);
        },
    });
    return found;
}
