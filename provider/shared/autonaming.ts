/** Tells whether the setting `pulumi:autonaming` makes Pulumi delete a resource before it replaces it (docs/adr/0083). */
import { z } from "zod";
import { PortcullisError } from "./errors";
import { tryParseJson } from "./json";

export const AUTONAMING_SETTING = "pulumi:autonaming";

const RANDOM_PART = /\$\{((hex|alphanum|string|num)\(\d+\)|uuid)\}/;
const ruleSchema = z.object({ mode: z.string().optional(), pattern: z.string().optional() });
const settingSchema = ruleSchema.extend({
    providers: z
        .record(z.string(), ruleSchema.extend({ resources: z.record(z.string(), ruleSchema).nullish() }))
        .nullish(),
});

/**
 * Returns what to add to the setting so that a resource is replaced in the usual order, or undefined if it already is.
 * As in the engine, a type's rule overrides its provider's, which overrides the stack's.
 * @param setting the setting's JSON
 */
export function findAutonamingExemption(setting: string | undefined, type: string): string | undefined {
    if (setting === undefined) return undefined;
    const stack = settingSchema.safeParse(tryParseJson(setting)).data;
    const name = type.replace(/:.*/, "");
    const provider = stack?.providers?.[name];
    const own = provider?.resources?.[type];
    const { mode = "default", pattern } =
        [own, provider, stack].find((rule) => (rule?.mode ?? rule?.pattern) !== undefined) ?? {};
    if (pattern === undefined ? mode === "default" : RANDOM_PART.test(pattern)) return undefined;
    // Pulumi names nothing of this package, so all its types can be exempt at once.
    const isWhole = own === undefined && /^(pulumi-nodejs|portcullis)$/.test(name);
    const rule = isWhole ? "mode: default" : `resources: { "${type}": { mode: default } }`;
    return `providers: { ${name}: { ${rule} } }`;
}

/** @param what the resources, as the subject of a sentence */
export function deletesFirstError(what: string, exemptions: readonly string[]): PortcullisError {
    return new PortcullisError({
        code: "Lockout",
        problem: `This change would delete ${what} before the replacement exists, because the names that \`${AUTONAMING_SETTING}\` gives have no random part.`,
        remedy: [
            `Add this to \`${AUTONAMING_SETTING}\`, in place of any rule that it has there, and run again:`,
            ...new Set(exemptions.map((exemption) => `  ${exemption}`)),
        ].join("\n"),
    });
}
