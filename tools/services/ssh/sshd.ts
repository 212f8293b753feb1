/** Simulates the machines ("workers") of an SSH fleet. Each is an unprivileged sshd with its own home and host keys. */
import { randomBytes } from "node:crypto";
import {
    chmodSync,
    chownSync,
    copyFileSync,
    mkdirSync,
    mkdtempSync,
    readFileSync,
    realpathSync,
    rmSync,
    symlinkSync,
    writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { killTree, runProgram } from "../../pulumi/processes";
import { fetchDebianPackages, findPackagedFile } from "../shared/debian";
import { findFreePorts, startServer, type RunningServer } from "../shared/server";

/** The paths of the OpenSSH programs and their libraries. */
export interface OpenSsh {
    readonly sshd: string;
    readonly ssh: string;
    readonly keygen: string;
    /** sshd-session and sshd-auth, which sshd 10 starts for each connection. */
    readonly helpers?: readonly string[];
    /** libwrap, which sshd links to, and nss_wrapper, which gives each worker a separate user database. */
    readonly libraries: readonly string[];
}

type HostKeyType = "ed25519" | "ecdsa" | "rsa";

export interface SshWorkersOptions {
    /** The initial number of workers. Default: 1. */
    readonly count?: number;
    /** The login user. Default: `ec2-user`. */
    readonly user?: string;
    /** Default: only `ed25519`, which is the fastest to generate. */
    readonly hostKeyTypes?: readonly HostKeyType[];
    /** A program that is first on the workers' PATH under each of these names, such as `sh`. */
    readonly shell?: { readonly path: string; readonly names: readonly string[] };
}

export interface SshWorker {
    readonly user: string;
    readonly address: "127.0.0.1";
    readonly port: number;
    /** The public host keys, each as `<type> <base64>`. */
    readonly hostKeys: readonly string[];
    /** The user's home folder, initially without `.ssh`. */
    readonly home: string;
    /** The owner of the home folder and of the sshd process. Never root, even if the test runs as root. */
    readonly owner: { readonly uid: number; readonly gid: number };
    /**
     * The complete environment for a program that runs on the worker, as if the SSM agent had started it. In this
     * environment, `getent`, `id` and `sshd -T` describe this worker.
     */
    readonly environment: Readonly<Record<string, string>>;
    /** The path of sshd's log file. */
    readonly log: string;
    readonly isRunning: () => boolean;
    /** Restarts a stopped sshd on the same port with the same keys. */
    readonly start: () => Promise<void>;
    /** Kills sshd and all its sessions, like a power failure. */
    readonly stop: () => Promise<void>;
}

export interface SshWorkers {
    readonly workers: readonly SshWorker[];
    /** Starts another worker, like a newly launched instance. */
    readonly add: () => Promise<SshWorker>;
    /** Stops all workers and removes their files. */
    readonly end: () => Promise<void>;
}

/** The ids that workers use when tests run as root, chosen not to match a real user. */
const UNPRIVILEGED_USER = { uid: 20_022, gid: 20_022 };
/** Limits the load, because each worker generates a host key before it starts. */
const MAX_CONCURRENT_STARTS = 8;

export async function findOpenSsh(): Promise<OpenSsh | { readonly missing: string }> {
    const names = ["openssh-server", "openssh-client", "libwrap0", "libnss-wrapper"];
    const packages = await fetchDebianPackages(names);
    if ("missing" in packages) return packages;
    const files = ["sbin/sshd", "bin/ssh", "bin/ssh-keygen", "libwrap.so.0", "libnss_wrapper.so"];
    const [sshd, ssh, keygen, ...libraries] = files.map((file) => findPackagedFile(packages.folders, file));
    const found = libraries.filter((library) => library !== undefined);
    if (sshd === undefined || ssh === undefined || keygen === undefined || found.length < libraries.length)
        return { missing: `Debian's packages ${names.join(", ")} lack one of ${files.join(", ")}` };
    return { sshd, ssh, keygen, libraries: found };
}

export async function startSshWorkers(
    openSsh: OpenSsh,
    options: SshWorkersOptions = {},
): Promise<SshWorkers> {
    const directory = mkdtempSync(join(realpathSync(tmpdir()), "portcullis-workers-"));
    const workers: SshWorker[] = [];
    const end = async () => {
        await Promise.all(workers.map((worker) => worker.stop()));
        rmSync(directory, { recursive: true, force: true });
    };
    try {
        const programs = copyPrograms(openSsh, directory);
        const { shell } = options;
        mkdirSync(join(directory, "bin"), { mode: 0o755 });
        if (shell !== undefined) copyFileSync(shell.path, join(directory, "shell"));
        for (const name of shell?.names ?? []) symlinkSync("../shell", join(directory, "bin", name));
        const startOnPort = async (port: number) => {
            const worker = await createWorker(programs, join(directory, randomBytes(6).toString("hex")), {
                user: options.user ?? "ec2-user",
                hostKeyTypes: options.hostKeyTypes ?? ["ed25519"],
                port,
            });
            await worker.start();
            workers.push(worker);
            return worker;
        };
        const addWorker = async (attemptsLeft = 5): Promise<SshWorker> => {
            try {
                return await startOnPort((await findFreePorts(1))[0] ?? 0);
            } catch (error) {
                // On a busy machine, another process may take the port before sshd binds it.
                if (attemptsLeft <= 1) throw error;
                return addWorker(attemptsLeft - 1);
            }
        };
        let remaining = options.count ?? 1;
        const startRemaining = async () => {
            while (remaining-- > 0) await addWorker();
        };
        const starters = Array.from({ length: MAX_CONCURRENT_STARTS }, startRemaining);
        const results = await Promise.allSettled(starters);
        // Throw only after all starts have settled: a worker that started during cleanup would keep running.
        for (const result of results) if (result.status === "rejected") throw result.reason;
        return { workers, add: () => addWorker(), end };
    } catch (error) {
        await end();
        throw error;
    }
}

/** Copies the programs out of the cache, which is in a home folder that the unprivileged user may not enter. */
function copyPrograms(openSsh: OpenSsh, directory: string): Omit<OpenSsh, "ssh"> {
    chmodSync(directory, 0o755);
    const copyProgram = (file: string) => {
        const copy = join(directory, basename(file));
        copyFileSync(file, copy);
        chmodSync(copy, 0o755);
        return copy;
    };
    return {
        sshd: copyProgram(openSsh.sshd),
        keygen: copyProgram(openSsh.keygen),
        helpers: openSsh.helpers?.map(copyProgram),
        libraries: openSsh.libraries.map(copyProgram),
    };
}

interface WorkerSettings extends Required<Pick<SshWorkersOptions, "user" | "hostKeyTypes">> {
    readonly port: number;
}

async function createWorker(
    { sshd, keygen, helpers = [], libraries }: Omit<OpenSsh, "ssh">,
    folder: string,
    { user, hostKeyTypes, port }: WorkerSettings,
): Promise<SshWorker> {
    const isRoot = process.getuid?.() === 0;
    const owner = isRoot ? UNPRIVILEGED_USER : { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 };
    const [home, bin] = [join(folder, "home"), join(folder, "bin")];
    const [log, config] = [join(folder, "sshd.log"), join(folder, "sshd_config")];
    for (const path of [folder, home, bin, join(folder, "sshd_config.d")]) mkdirSync(path, { mode: 0o755 });
    const write = (name: string, text: string, mode = 0o644) => {
        const path = join(folder, name);
        writeFileSync(path, text, { mode });
        return path;
    };
    const { uid, gid } = owner;
    const rootEntry = isRoot ? "root:x:0:0::/root:/bin/sh\n" : "";
    const nssEnv = {
        LD_PRELOAD: libraries.find((library) => library.includes("nss_wrapper")) ?? "",
        NSS_WRAPPER_PASSWD: write("passwd", `${rootEntry}${user}:x:${uid}:${gid}::${home}:/bin/sh\n`),
        NSS_WRAPPER_GROUP: write("group", `${isRoot ? "root:x:0:\n" : ""}${user}:x:${gid}:\n`),
        // `*` disables password login without locking the account.
        NSS_WRAPPER_SHADOW: write("shadow", `${user}:*:19000:0:99999:7:::\n`),
    };
    const keyFiles = hostKeyTypes.map((type) => join(folder, `ssh_host_${type}_key`));
    for (const [index, path] of keyFiles.entries()) {
        const type = hostKeyTypes[index] ?? "ed25519";
        const options = ["-q", "-t", type, "-N", "", "-C", "", "-f", path];
        const { code, stderr } = await runProgram(keygen, options, { timeoutMs: 60_000 });
        if (code !== 0) throw new Error(`ssh-keygen failed to create a host key: ${stderr}`);
    }
    const nssAssignments = Object.entries(nssEnv).map(([name, value]) => `${name}=${value}`);
    const pidFile = write("sshd.pid", "");
    write(
        "sshd_config",
        [
            // As in Debian's sshd_config, other programs can add settings in this folder.
            `Include ${join(folder, "sshd_config.d")}/*.conf`,
            `ListenAddress 127.0.0.1`,
            `Port ${port}`,
            ...keyFiles.map((key) => `HostKey ${key}`),
            ...helpers.map((path) => `${basename(path).replace("-", "")}path ${path}`),
            // All logins of a test come from one address, and many are meant to fail.
            ...(helpers.length > 0 ? ["PerSourcePenalties no"] : []),
            "UsePAM no",
            `PidFile ${pidFile}`,
            "PasswordAuthentication no",
            "KbdInteractiveAuthentication no",
            "MaxStartups 200",
            // OpenSSH 9's client prefers the sntrup key exchange, which takes longer than the rest of the login.
            "KexAlgorithms -sntrup*",
            "PrintMotd no",
            "Subsystem sftp internal-sftp",
            `SetEnv ${nssAssignments.join(" ")}`,
            "",
        ].join("\n"),
    );
    write("sshd.log", "", 0o600);
    if (isRoot) for (const path of [home, log, pidFile, ...keyFiles]) chownSync(path, uid, gid);
    const libraryFolder = join(folder, "..");
    const dropPrivileges = isRoot ? `setpriv --reuid=${uid} --regid=${gid} --clear-groups ` : "";
    // This `sshd` wrapper is on the worker's PATH. It drops root privileges, because sshd run as root requires a user
    // and a folder for privilege separation.
    write(
        join("bin", "sshd"),
        `#!/bin/sh\nLD_LIBRARY_PATH=${libraryFolder} exec ${dropPrivileges}${sshd} -f ${config} "$@"\n`,
        0o755,
    );
    let server: RunningServer | undefined;
    return {
        user,
        address: "127.0.0.1",
        port,
        home,
        owner,
        log,
        hostKeys: keyFiles.map((key) => readFileSync(`${key}.pub`, "utf8").trim()),
        environment: {
            ...nssEnv,
            PATH: `${bin}:${join(libraryFolder, "bin")}:${process.env.PATH ?? ""}`,
            HOME: isRoot ? "/root" : home,
        },
        isRunning: () => server?.isRunning() ?? false,
        start: async () => {
            if (server?.isRunning() === true) return;
            for (const path of [log, pidFile]) writeFileSync(path, "");
            server = await startServer({
                command: sshd,
                // -r stops sshd from re-executing itself for each connection. Newer versions ignore the flag.
                args: ["-D", "-r", "-f", config, "-E", log],
                environment: { ...nssEnv, LD_LIBRARY_PATH: libraryFolder },
                ...(isRoot && { owner }),
                // sshd writes this file last, after it has begun to listen.
                isReady: () => Promise.resolve(readFileSync(pidFile, "utf8") !== ""),
            });
        },
        stop: async () => {
            if (server === undefined) return;
            killTree(server.pid);
            await server.end("SIGKILL");
            server = undefined;
        },
    };
}
