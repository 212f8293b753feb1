/** Builds Pulumi's language hosts and package generators, and installs its SDKs for other languages. */
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createHash } from "node:crypto";
import { join } from "node:path";
import { buildGo } from "../../services/shared/go-build";
import { ensureCached, hashFolder, type CacheResult } from "../../services/shared/program-cache";
import { installPythonPackage, type PythonEnvironment } from "../../services/shared/python";
import { runProgram } from "../processes";
import { OLDER_PULUMI } from "./version";

type Found = { readonly path: string } | { readonly missing: string };

/** The Go module that pins the generators and the SDK for Go, at the version that the examples name. */
export const CLI_MODULE = OLDER_PULUMI.module;
const TIMEOUT_MS = 30 * 60_000;

const HOSTS = {
    dotnet: "github.com/pulumi/pulumi-dotnet/pulumi-language-dotnet/v3",
    java: "github.com/pulumi/pulumi-java/pkg/cmd/pulumi-language-java",
    yaml: "github.com/pulumi/pulumi-yaml/cmd/pulumi-language-yaml",
} as const;

export function findLanguageHost(language: keyof typeof HOSTS): Promise<Found> {
    return buildCached(`pulumi-language-${language}`, join(__dirname, "../hosts"), HOSTS[language]);
}

/** Builds the program that generates the packages for Go, Node and Python. */
export function findPackageGenerator(): Promise<Found> {
    return buildCached("pulumi-package-generator", CLI_MODULE, "./generate");
}

export function findPythonSdk(): Promise<PythonEnvironment> {
    // Generated packages need parver.
    return installPythonPackage("pulumi", OLDER_PULUMI.version, { companions: ["parver==0.5"] });
}

/** Returns a Maven repository with which the Java example compiles and runs offline. */
export async function findJavaSdk(): Promise<Found> {
    const pom = join(__dirname, "../../../examples/java/account-mfa/pom.xml");
    const digest = createHash("sha256").update(readFileSync(pom)).digest("hex").slice(0, 12);
    const cached = await ensureCached(`pulumi-java-sdk-${digest}`, "repository", async (staging) => {
        copyFileSync(pom, join(staging, "pom.xml"));
        // Maven downloads a plugin's dependencies only when it runs that plugin.
        const sources = join(staging, "src/main/java");
        mkdirSync(sources, { recursive: true });
        writeFileSync(
            join(sources, "Empty.java"),
            "public class Empty { public static void main(String[] args) {} }",
        );
        const args = ["--batch-mode", "--quiet", "-Dmaven.repo.local=repository", "-DmainClass=Empty"];
        const { code, stdout } = await runProgram("mvn", [...args, "compile", "exec:java"], {
            cwd: staging,
            timeoutMs: TIMEOUT_MS,
        });
        if (code !== 0) throw new Error(`mvn failed: ${stdout.trim()}`);
    });
    return explainMissing("Pulumi's SDK for Java", cached);
}

async function buildCached(name: string, folder: string, path: string): Promise<Found> {
    const cached = await ensureCached(`${name}-${hashFolder(folder)}`, name, (staging) =>
        buildGo({ folder, path, output: join(staging, name), name, timeoutMs: TIMEOUT_MS }),
    );
    return explainMissing(name, cached);
}

function explainMissing(name: string, cached: CacheResult): Found {
    return "why" in cached ? { missing: `${name} could not be installed: ${cached.why}` } : cached;
}
