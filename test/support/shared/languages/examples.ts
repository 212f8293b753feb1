/** The examples in other languages than TypeScript, as what they declare. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { parse } from "yaml";
import { z } from "zod";

const ROOT = resolve(__dirname, "..", "..", "..", "..");
export const EXAMPLES = ["yaml", "python"].flatMap((language) =>
    ["account-mfa", "gateway-tls"].map((name) => ({
        language,
        name,
        folder: join(ROOT, "examples", language, name),
    })),
);
export type Example = (typeof EXAMPLES)[number];

const resource = z.object({ type: z.string(), properties: z.record(z.string(), z.unknown()) });
export type Declared = z.output<typeof resource> & { readonly name: string };

/** Without a language host: YAML is read, and Python runs with stand-ins for Pulumi's modules. */
export function declaredBy({ language, folder }: Example): readonly Declared[] {
    if (language === "yaml") {
        const { resources } = z
            .object({ resources: z.record(z.string(), resource) })
            .parse(parse(readFileSync(join(folder, "Pulumi.yaml"), "utf8")));
        return Object.entries(resources).map(([name, each]) => ({ name, ...each }));
    }
    const printed = execFileSync("python3", [join(__dirname, "declared.py"), join(folder, "__main__.py")]);
    return z.array(resource.extend({ name: z.string() })).parse(JSON.parse(printed.toString()));
}

/** A component as a program in another language declares it: Pulumi asks the plugin to construct it. */
export class RemoteComponent extends pulumi.ComponentResource {
    /** What the plugin puts out; of a component all that Pulumi's schema names is there. */
    declare readonly certificates: pulumi.Output<unknown>;
    declare readonly stage: pulumi.Output<unknown>;

    constructor(type: string, name: string, args: pulumi.Inputs, opts?: pulumi.ComponentResourceOptions) {
        const token = type.replace(/^portcullis:(\w+)$/, "portcullis:index:$1");
        super(token, name, { certificates: undefined, stage: undefined, ...args }, opts, true);
    }
}
