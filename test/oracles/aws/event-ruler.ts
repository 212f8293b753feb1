/** Matches events with Event Ruler, EventBridge's own library. moto's matcher does not look into arrays of objects. */
import { execFileSync } from "node:child_process";
import { rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { runProgram } from "../../../tools/pulumi/processes";
import { ensureCached } from "../../../tools/services/shared/program-cache";

const VERSION = "2.1.0";
const POM = `<project><modelVersion>4.0.0</modelVersion><groupId>test</groupId><artifactId>test</artifactId><version>1</version>
<dependencies><dependency><groupId>software.amazon.event.ruler</groupId><artifactId>event-ruler</artifactId><version>${VERSION}</version></dependency></dependencies>
</project>`;

/** Downloads the library unless it is cached. Returns the folder of its jars, or the reason why it is missing. */
export async function findEventRuler(): Promise<{ readonly jars: string } | { readonly missing: string }> {
    const cached = await ensureCached(
        `event-ruler-${VERSION}`,
        `event-ruler-${VERSION}.jar`,
        async (staging) => {
            await writeFile(join(staging, "pom.xml"), POM);
            const goal = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies";
            const args = [
                "--batch-mode",
                "--quiet",
                "-Dmaven.repo.local=repository",
                "-DoutputDirectory=.",
                goal,
            ];
            const { code, stdout } = await runProgram("mvn", args, { cwd: staging, timeoutMs: 300_000 });
            if (code !== 0) throw new Error(`mvn failed: ${stdout.trim().split("\n")[0] ?? ""}`);
            await rm(join(staging, "repository"), { recursive: true });
        },
    );
    return "why" in cached
        ? { missing: `Event Ruler could not be installed with Maven: ${cached.why}` }
        : { jars: dirname(cached.path) };
}

/** Returns the names of the events that match the pattern. */
export function listMatches(
    jars: string,
    pattern: object,
    events: Readonly<Record<string, object>>,
): string[] {
    const input = [pattern, ...Object.values(events)].map((value) => `${JSON.stringify(value)}\n`).join("");
    const args = ["-XX:TieredStopAtLevel=1", "-cp", join(jars, "*"), join(__dirname, "MatchEvents.java")];
    const verdicts = execFileSync("java", args, { input, encoding: "utf8" }).split("\n");
    return Object.keys(events).filter((_, index) => verdicts[index] === "true");
}
