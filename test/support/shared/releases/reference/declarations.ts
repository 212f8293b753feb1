/** Runs a program under the package's mocks, and describes what it asks of Pulumi's engine. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import type { RegisterResourceRequest } from "@pulumi/pulumi/proto/resource_pb";
import { z } from "zod";
import { deploy } from "../../../../../sdk/testing";
import { toPublicType } from "../../../../../sdk/testing/deployment";
import { asProperties, type Properties } from "../../../../../sdk/testing/values";
import { runPulumiProgram } from "../../../../../tools/quickstart/program";
import { BACKUP_CONFIG } from "../../backup-address";
import { withRecordedDate } from "../releases";
import { createInputDescriber } from "./inputs";

const SDK = resolve(__dirname, "../../../../../sdk");
export const OTHER_NODES = "other-nodes.ts";

/** The types of other providers, and those of this package that announce new nodes or write to Vault. */
const RECORDED_TYPES =
    /^(pulumi:providers:)?(aws|vault|kubernetes|tls)\b|:(NodeRelease|VaultInitialization)$/;
const NODE_TYPES = /:(LaunchTemplate|NodeRelease)$/;
/** The variables from which providers take their defaults. */
const PROVIDER_VARIABLES = /^(VAULT_|TERRAFORM_VAULT_|PULUMI_K8S_|AWS_(DEFAULT_)?REGION$)/;

export const surroundingsSchema = z.object({
    at: z.string(),
    /** The files in the programs' working directory, by name. */
    files: z.record(z.string(), z.string()),
});
export type Surroundings = z.output<typeof surroundingsSchema>;

/** Each resource's options and inputs, by its type and name. */
export type Declarations = Readonly<Record<string, Properties>>;

/** @param from whether the program imports today's sources, or the package that was built from them */
export async function readDeclarations(
    file: string,
    { at, files }: Surroundings,
    from: "sources" | "dist" = "sources",
): Promise<Declarations> {
    const requests: RegisterResourceRequest[] = [];
    const program = () => {
        collectRequests(requests);
        return runPulumiProgram(file, from === "sources" ? importSources : undefined);
    };
    const describeInputs = await withFiles(files, async () => {
        const { resources } = await withRecordedDate(at, () => deploy(program, { config: BACKUP_CONFIG }));
        return createInputDescriber({ ...files, "working directory": process.cwd() }, resources);
    });
    const types = basename(file) === OTHER_NODES ? NODE_TYPES : RECORDED_TYPES;
    const declarations: Record<string, Properties> = {};
    for (const request of requests) {
        const type = toPublicType(request.getType());
        if (!request.getCustom() || !types.test(type)) continue;
        const key = `${type} ${request.getName()}`;
        if (key in declarations) throw new Error(`${file} declares ${key} twice.`);
        const inputs = describeInputs(asProperties(request.getObject()?.toJavaScript()));
        declarations[key] = { ...describeOptions(request, requests), inputs };
    }
    return Object.fromEntries(Object.entries(declarations).sort(([a], [b]) => (a < b ? -1 : 1)));
}

function importSources(source: string): string {
    return source.replaceAll(/"pulumi-portcullis(\/\w+)?"/g, (_import, path = "/index") =>
        JSON.stringify(`${SDK}${String(path)}.ts`),
    );
}

/** Listens to the running program's monitor, because a mocked stack shows neither options nor what is secret. */
function collectRequests(requests: RegisterResourceRequest[]): void {
    // The cast is safe: `deploy` has installed this method.
    const monitor = pulumi.runtime.getMonitor() as unknown as {
        registerResource: (request: RegisterResourceRequest, reply: unknown) => void;
    };
    const { registerResource } = monitor;
    monitor.registerResource = (request, reply) => {
        requests.push(request);
        registerResource(request, reply);
    };
}

/** Does the work in a new folder with these files, and without the variables of a developer's shell. */
async function withFiles<T>(files: Surroundings["files"], work: () => Promise<T>): Promise<T> {
    const [before, folder] = [process.cwd(), mkdtempSync(join(tmpdir(), "portcullis-reference-"))];
    const variables = Object.entries(process.env).filter(([name]) => PROVIDER_VARIABLES.test(name));
    try {
        for (const [name] of variables) Reflect.deleteProperty(process.env, name);
        for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
        process.chdir(folder);
        return await work();
    } finally {
        Object.assign(process.env, Object.fromEntries(variables));
        process.chdir(before);
        rmSync(folder, { recursive: true });
    }
}

/** Returns the options that are set. `dependsOn` is left out: it only orders the steps of an update. */
function describeOptions(
    request: RegisterResourceRequest,
    all: readonly RegisterResourceRequest[],
): Properties {
    const lineage = listLineage(request, all);
    const options = {
        // The parents' types are part of the URN.
        parents: lineage
            .slice(1)
            .map((parent) => parent.getType().replace("portcullis:index:", ""))
            .reverse()
            .join(" > "),
        provider: getName(request.getProvider()),
        protect: lineage.find((each) => each.hasProtect())?.getProtect(),
        retainOnDelete: lineage.find((each) => each.hasRetainondelete())?.getRetainondelete(),
        deletedWith: getName(lineage.find((each) => each.getDeletedwith() !== "")?.getDeletedwith() ?? ""),
        deleteBeforeReplace: request.getDeletebeforereplace(),
        replaceOnChanges: request.getReplaceonchangesList().toSorted().join(", "),
        ignoreChanges: request.getIgnorechangesList().toSorted().join(", "),
        additionalSecretOutputs: [...new Set(request.getAdditionalsecretoutputsList())].sort().join(", "),
        import: request.getImportid(),
    };
    return Object.fromEntries(Object.entries(options).filter(([, value]) => Boolean(value)));
}

/** Lists a resource, its parent, and so on, without the stack. */
function listLineage(
    request: RegisterResourceRequest,
    all: readonly RegisterResourceRequest[],
): readonly RegisterResourceRequest[] {
    const parent = all.find(
        (each) =>
            each.getType() !== pulumi.runtime.rootPulumiStackTypeName &&
            request.getParent().endsWith(`${each.getType()}::${each.getName()}`),
    );
    return parent === undefined ? [request] : [request, ...listLineage(parent, all)];
}

function getName(urn: string): string | undefined {
    return urn.split("::")[3];
}
