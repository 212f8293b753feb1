/** A VPC of network namespaces: each host has a link to one router, which enforces the security groups. */
import { findProgram } from "../../../../../tools/pulumi/cli";
import {
    fetchDebianPackages,
    buildLibraryEnvironment,
    findPackagedFile,
} from "../../../../../tools/services/shared/debian";
import { renderFirewall, type SecurityGroup } from "./firewall";
import { Namespace, runIn } from "../namespace";

/** The mocks, which listen on the router. */
export const AWS_ADDRESS = "198.51.100.10";
export const METADATA_ADDRESS = "198.51.100.11";
/** A server on the internet, outside AWS's APIs. */
export const PUBLIC_ADDRESS = "198.51.100.12";
const GATEWAY = "10.0.0.1";

const NFTABLES = [
    "nftables",
    "libnftables1",
    "libnftnl11",
    "libjansson4",
    "libmnl0",
    "libxtables12",
    "libedit2",
];

/** The command that runs `nft`, or the reason why this machine cannot have such a network. */
export async function findNftables(): Promise<
    { readonly nft: readonly string[] } | { readonly missing: string }
> {
    if (process.getuid?.() !== 0) return { missing: "only root can create network namespaces" };
    for (const program of ["unshare", "nsenter", "ip"]) {
        if ((await findProgram(program, process.env.PATH ?? "")) === undefined)
            return { missing: `there is no ${program} command` };
    }
    const installed = await findProgram("nft", process.env.PATH ?? "");
    if (installed !== undefined) return { nft: [installed] };
    const found = await fetchDebianPackages(NFTABLES);
    if ("missing" in found) return found;
    const libraries = buildLibraryEnvironment(found.folders).LD_LIBRARY_PATH ?? "";
    return {
        nft: ["env", `LD_LIBRARY_PATH=${libraries}`, findPackagedFile(found.folders, "sbin/nft") ?? "nft"],
    };
}

export class Vpc {
    readonly #members = new Map<string, readonly string[]>();
    readonly #groups = new Map<string, SecurityGroup>();
    readonly #hosts: Namespace[] = [];
    #links = 0;

    private constructor(
        readonly router: Namespace,
        private readonly nft: readonly string[],
    ) {}

    static async create(nft: readonly string[]): Promise<Vpc> {
        const vpc = new Vpc(await Namespace.create(), nft);
        const { pid } = vpc.router;
        runIn(pid, ["sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward"]);
        for (const address of [GATEWAY, AWS_ADDRESS, METADATA_ADDRESS, PUBLIC_ADDRESS])
            runIn(pid, ["ip", "address", "add", `${address}/32`, "dev", "lo"]);
        // An address without a host is silent, like that of a terminated instance.
        runIn(pid, ["ip", "route", "add", "blackhole", "10.0.0.0/16"]);
        return vpc;
    }

    /** A new host. Without groups, its traffic is filtered at the other end alone. */
    async addHost(address: string, groups?: readonly string[]): Promise<Namespace> {
        const host = await Namespace.create();
        this.#hosts.push(host);
        this.attach(host.pid, address, groups);
        return host;
    }

    /** Connects the network namespace of a process. The link ends with the namespace. */
    attach(pid: number, address: string, groups?: readonly string[]): void {
        if (groups !== undefined) this.#members.set(address, groups);
        this.#enforce();
        this.#links += 1;
        const link = `host${this.#links}`;
        const batch = (target: number, lines: readonly string[]) =>
            runIn(target, ["ip", "-batch", "-"], `${lines.join("\n")}\n`);
        batch(this.router.pid, [
            `link add ${link} type veth peer name eth0 netns ${pid}`,
            `link set ${link} up`,
            `route replace ${address}/32 dev ${link}`,
        ]);
        batch(pid, [
            `address add ${address}/32 dev eth0`,
            "link set eth0 up",
            `route add default via ${GATEWAY} dev eth0 onlink`,
        ]);
    }

    setGroups(groups: ReadonlyMap<string, SecurityGroup>): void {
        for (const [id, group] of groups) this.#groups.set(id, group);
        this.#enforce();
    }

    close(): void {
        for (const host of [...this.#hosts, this.router]) host.close();
    }

    #enforce(): void {
        runIn(
            this.router.pid,
            [...this.nft, "-f", "-"],
            renderFirewall(this.#groups, this.#members, METADATA_ADDRESS),
        );
    }
}
