/** Runs a real Keycloak on loopback over TLS, with an in-memory database. */
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { request } from "node:https";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { randomBytes } from "node:crypto";
import { makeTlsIdentity } from "../../../emulators/shared/tls";
import { runProgram } from "../../pulumi/processes";
import { ensureCached } from "../shared/program-cache";
import { findFreePorts, startServer } from "../shared/server";

const VERSION = "26.7.3";
const MAVEN_UNPACK_GOAL = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:unpack";
const FOLDER = `keycloak-${VERSION}`;

export interface Keycloak {
    readonly realmUrl: string;
    /** Imports another realm and returns its URL. */
    readonly addRealm: (realm: { readonly realm: string }) => Promise<string>;
    /** Calls the admin API at a path below `/admin/realms/`. */
    readonly administer: (method: "PUT" | "DELETE", path: string) => Promise<void>;
    /** The CA certificate that clients must trust. */
    readonly caPem: string;
    readonly end: () => Promise<void>;
}

/** Downloads Keycloak from Maven Central unless it is cached. Returns its folder, or the reason why it is missing. */
export async function findKeycloak(): Promise<{ readonly home: string } | { readonly missing: string }> {
    const java = await runProgram("java", ["-version"], { timeoutMs: 30_000 }).catch(() => undefined);
    const major = Number(/version "(\d+)/.exec(java?.stderr ?? "")?.[1] ?? 0);
    if (major < 17)
        return { missing: `Keycloak needs Java 17, but found ${major === 0 ? "none" : major.toString()}` };
    const script = join(FOLDER, "bin", "kc.sh");
    const cached = await ensureCached(`${FOLDER}-in-memory`, script, async (staging) => {
        // Use a temporary Maven repository, because nothing else needs these 180 MB.
        const repository = join(staging, "repository");
        const mavenArgs = [
            ...["--batch-mode", "--quiet", `-Dmaven.repo.local=${repository}`, MAVEN_UNPACK_GOAL],
            `-Dartifact=org.keycloak:keycloak-quarkus-dist:${VERSION}:zip`,
            `-DoutputDirectory=${staging}`,
        ];
        await runOrThrow("mvn", mavenArgs, staging);
        await rm(repository, { recursive: true, force: true });
        // Build once now, so that Keycloak does not rebuild at every start.
        await runOrThrow(join(staging, script), ["build", "--db=dev-mem"], staging);
    });
    return "why" in cached
        ? { missing: `Keycloak ${VERSION} could not be installed: ${cached.why}` }
        : { home: dirname(dirname(cached.path)) };
}

/** Runs a command and throws if it fails. `cwd` should be temporary, because Maven leaves marker files in it. */
async function runOrThrow(command: string, args: readonly string[], cwd: string): Promise<void> {
    const { code, stdout, stderr } = await runProgram(command, args, { cwd, timeoutMs: 10 * 60_000 }).catch(
        () => {
            throw new Error(`there is no ${command} command`);
        },
    );
    if (code !== 0) throw new Error(`${command} failed: ${`${stdout}${stderr}`.trim().split("\n")[0] ?? ""}`);
}

/** Returns the JVM arguments of `kc.sh`, plus flags for a small heap and a fast start. */
function buildJavaArgs(home: string): readonly string[] {
    const openedPackages = ["util", "util.concurrent", "security", "lang"];
    return [
        ...["-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"],
        ...openedPackages.map((name) => `--add-opens=java.base/java.${name}=ALL-UNNAMED`),
        `-Dkc.home.dir=${home}`,
        "-Djava.util.logging.manager=org.jboss.logmanager.LogManager",
        ...["-cp", join(home, "lib", "quarkus-run.jar"), "io.quarkus.bootstrap.runner.QuarkusEntryPoint"],
    ];
}

/**
 * Starts Keycloak and imports `realm`, which is in the JSON format of Keycloak's admin API. Runs Java directly, because
 * killing `kc.sh` would leave the JVM running.
 */
export async function startKeycloak(home: string, realm: { readonly realm: string }): Promise<Keycloak> {
    const [port = 0] = await findFreePorts(1);
    const folder = await mkdtemp(join(tmpdir(), "keycloak-"));
    const origin = `https://127.0.0.1:${port}`;
    const { caPem, certificatePem, keyPem } = await makeTlsIdentity("127.0.0.1", "identity provider");
    const [certificate, key] = [join(folder, "certificate.pem"), join(folder, "key.pem")];
    await writeFile(certificate, certificatePem);
    await writeFile(key, keyPem, { mode: 0o600 });
    const password = randomBytes(12).toString("hex");
    const send = createClient(origin, caPem);
    const server = await startServer({
        command: "java",
        args: [
            ...buildJavaArgs(home),
            ...["start", "--optimized", "--cache=local", `--hostname=${origin}`, "--http-host=127.0.0.1"],
            `--https-port=${port}`,
            `--https-certificate-file=${certificate}`,
            `--https-certificate-key-file=${key}`,
        ],
        environment: { KC_BOOTSTRAP_ADMIN_USERNAME: "admin", KC_BOOTSTRAP_ADMIN_PASSWORD: password },
        cwd: home,
        isReady: async () => (await send("/realms/master")).status === 200,
        timeoutMs: 8 * 60_000,
    });
    const end = async (): Promise<void> => {
        // SIGKILL is safe, because Keycloak has no state to save.
        await server.end("SIGKILL");
        await rm(folder, { recursive: true, force: true });
    };
    try {
        const login = { grant_type: "password", client_id: "admin-cli", username: "admin", password };
        const form = new URLSearchParams(login);
        // Sign in for each call, because the administrator's token lasts only a minute.
        const signIn = async (): Promise<string> => {
            const tokenResponse = await send("/realms/master/protocol/openid-connect/token", form.toString());
            // The cast is safe: a successful token response always has `access_token`.
            return (JSON.parse(tokenResponse.body) as { access_token: string }).access_token;
        };
        const administer: Keycloak["administer"] = async (method, path) => {
            const response = await send(`/admin/realms/${path}`, undefined, await signIn(), method);
            if (response.status !== 204)
                throw new Error(`Keycloak refused ${method} ${path}: ${response.body}`);
        };
        const addRealm: Keycloak["addRealm"] = async (newRealm) => {
            const response = await send("/admin/realms", JSON.stringify(newRealm), await signIn());
            if (response.status !== 201) throw new Error(`Keycloak rejected the realm: ${response.body}`);
            return `${origin}/realms/${newRealm.realm}`;
        };
        return { realmUrl: await addRealm(realm), addRealm, administer, caPem, end };
    } catch (error) {
        await end();
        throw error;
    }
}

/** Creates a minimal HTTPS client that is independent of the code under test. */
function createClient(origin: string, ca: string) {
    return (
        path: string,
        body?: string,
        token?: string,
        method = body === undefined ? "GET" : "POST",
    ): Promise<{ status: number; body: string }> =>
        new Promise((resolve, reject) => {
            const headers =
                token === undefined
                    ? { "Content-Type": "application/x-www-form-urlencoded" }
                    : { "Content-Type": "application/json", Authorization: `Bearer ${token}` };
            const outgoing = request(new URL(path, origin), { method, headers, ca }, (incoming) => {
                resolve(
                    text(incoming).then((content) => ({ status: incoming.statusCode ?? 0, body: content })),
                );
            });
            outgoing.on("error", reject).end(body);
        });
}
