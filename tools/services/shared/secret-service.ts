/** Starts a Secret Service (Linux's password store API) for tests: GNOME Keyring on a private D-Bus session bus. */
import { execFileSync, spawn } from "node:child_process";
import { mkdirSync } from "node:fs";
import { createInterface } from "node:readline";
import { fetchDebianPackages, buildLibraryEnvironment, findPackagedFile } from "./debian";

export interface SecretService {
    /** The variables that a client needs to find the service. */
    readonly environment: Readonly<Record<string, string>>;
    /** Locks the login keyring, as a screen lock might. */
    readonly lock: () => void;
    readonly end: () => Promise<void>;
}

const PACKAGES = ["gnome-keyring", "libgck-1-0", "libgcr-base-3-1", "libcap-ng0", "libsecret-1-0"];
const START_TIMEOUT_MS = 20_000;

/** Runs the keyring daemon until stdin closes. The daemon prints GNOME_KEYRING_CONTROL when it is ready. */
const SCRIPT = `
if [ "$UNLOCKED" = yes ]; then printf pw | "$DAEMON" --unlock --components=secrets --foreground &
else "$DAEMON" --components=secrets --foreground & fi
echo "bus $DBUS_SESSION_BUS_ADDRESS"
cat >/dev/null
kill $!
`;

export function fetchKeyringPackages(): ReturnType<typeof fetchDebianPackages> {
    return fetchDebianPackages(PACKAGES);
}

/** Starts the service with its files in `home`. A keyring that starts locked stays locked: there is no prompt. */
export async function startSecretService(
    home: string,
    { unlocked }: { readonly unlocked: boolean },
): Promise<SecretService | { readonly missing: string }> {
    const packages = await fetchKeyringPackages();
    if ("missing" in packages) return packages;
    const daemon = findPackagedFile(packages.folders, "bin/gnome-keyring-daemon");
    if (daemon === undefined) return { missing: "gnome-keyring has no daemon" };
    mkdirSync(home, { recursive: true });
    const env = {
        PATH: process.env.PATH,
        HOME: home,
        DAEMON: daemon,
        UNLOCKED: unlocked ? "yes" : "no",
        ...buildLibraryEnvironment(packages.folders),
    };
    const child = spawn("dbus-run-session", ["--", "sh", "-c", SCRIPT], {
        env,
        stdio: ["pipe", "pipe", "ignore"],
    });
    const exited = new Promise((resolve) => child.once("close", resolve).once("error", resolve));
    const end = async (): Promise<void> => {
        child.stdin.end();
        await exited;
    };
    let busAddress: string | undefined;
    let isReady = false;
    const timer = setTimeout(() => void end(), START_TIMEOUT_MS);
    for await (const line of createInterface(child.stdout)) {
        busAddress = /^bus (.*)$/.exec(line)?.[1] ?? busAddress;
        isReady ||= line.startsWith("GNOME_KEYRING_CONTROL=");
        if (busAddress !== undefined && isReady) break;
    }
    clearTimeout(timer);
    if (busAddress === undefined || !isReady)
        return { missing: "there is no dbus-run-session, or no keyring started in it" };
    const environment = { DBUS_SESSION_BUS_ADDRESS: busAddress };
    const lock = (): void => {
        const lockCall = ["/org/freedesktop/secrets", "org.freedesktop.Secret.Service.Lock"];
        const keyring = "array:objpath:/org/freedesktop/secrets/collection/login";
        const args = ["--session", "--print-reply", "--dest=org.freedesktop.secrets", ...lockCall, keyring];
        execFileSync("dbus-send", args, { env: { PATH: process.env.PATH, ...environment } });
    };
    return { environment, lock, end };
}
