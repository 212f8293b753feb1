/** Finds the external programs that a test needs, by searching the test and its imports for calls that install them. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** The job that builds the package's .d.ts files. It is separate, as it is slower than the rest of the build. */
export const DECLARATIONS_JOB = "declarations";

/** For each program, source text that shows its use. The lookbehinds skip the functions' own definitions. */
const USAGE_PATTERNS = {
    "Pulumi CLI": /(?<!function )\bfindPulumi\(/,
    "Kubernetes API server": /(?<!function )\bfindKubernetes\(/,
    "AWS provider": /(?<!function )\bstartAwsMock\(/,
    "Kubernetes provider": /\brealKubernetes: true\b/,
    moto: /(?<!function )\bfindMoto\(/,
    Pebble: /(?<!function )\bfindPebble\(/,
    "cert-manager": /(?<!function )\bfindCertManager\(/,
    "trust-manager": /(?<!function )\bfindTrustManager\(/,
    "seal plugin": /(?<!function )\bfindSealPlugin\(/,
    Keycloak: /(?<!function )\bfindKeycloak\(/,
    Vault: /(?<!function )\bfindVault\b/,
} as const;
export type Program = keyof typeof USAGE_PATTERNS;
export const PROGRAMS = Object.keys(USAGE_PATTERNS) as readonly Program[];

export function findPrerequisites(testFile: string): readonly (Program | typeof DECLARATIONS_JOB)[] {
    const sourcesByPath = new Map<string, string>();
    const pending = [testFile];
    for (let path = pending.pop(); path !== undefined; path = pending.pop()) {
        if (sourcesByPath.has(path) || !existsSync(path)) continue;
        const text = readFileSync(path, "utf8");
        sourcesByPath.set(path, text);
        for (const target of listImports(text)) {
            const modulePath = join(dirname(path), target);
            pending.push(`${modulePath}.ts`, join(modulePath, "index.ts"));
        }
    }
    const sources = [...sourcesByPath.values()];
    const programs = PROGRAMS.filter((program) => sources.some((text) => USAGE_PATTERNS[program].test(text)));
    return sourcesByPath.get(testFile)?.includes("dist/sdk/index.d.ts") === true
        ? [DECLARATIONS_JOB, ...programs]
        : programs;
}

/** Lists the relative imports in a source text, except type-only imports, which run no code. */
function listImports(text: string): readonly string[] {
    const imports = text.matchAll(/^(?:import|export) (?!type )[^;]*?from "(\.[^"]+)";/gm);
    return [...imports].map(([, target = ""]) => target);
}
