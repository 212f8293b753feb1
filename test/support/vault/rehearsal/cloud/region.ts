/** One region's VPC, with the instances, balancer, firewall and names that follow from what is in the account. */
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import type { RequestListener } from "node:http";
import { createServer } from "node:https";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { TLSSocket } from "node:tls";
import { z } from "zod";
import type { AwsMock } from "../../../../../tools/services/aws/mock";
import { CANONICAL } from "../../../../../tools/services/aws/mock/images";
import type { OpensslAuthority } from "../../../../../tools/services/pki/openssl-authority";
import { LoadBalancer } from "../../../../../tools/services/vault/load-balancer";
import { splice } from "../namespace";
import type { Programs } from "../programs";
import type { Account } from "./account";
import { AutoScalingGroup, BALANCER_LAG_MS, INSTANCE_ADDRESSES, type Launch } from "./auto-scaling-group";
import { listAwsNames } from "./endpoints";
import { bootInstance, type BootedInstance } from "./instance";
import type { Rights } from "./rights";
import { AWS_ADDRESS, METADATA_ADDRESS, PUBLIC_ADDRESS, Vpc } from "./vpc";

const BALANCER_ADDRESS = "10.0.11.4";
const READS = /^(Describe|Get|List|GET|HEAD)/;
const RECONCILE_EVERY_MS = 1_000;

export interface RegionOptions {
    readonly directory: string;
    readonly programs: Programs;
    readonly mock: AwsMock;
    readonly account: Account;
    readonly vpcId: string;
    readonly rights: Rights;
    readonly authority: OpensslAuthority;
    readonly onError: (error: unknown) => void;
}

export class Region {
    readonly account: Account;
    readonly group = new AutoScalingGroup((launch) => {
        const booting = this.#boot(launch);
        booting.catch(this.options.onError);
        return booting;
    });
    /** The names that the VPC's DNS knows, in the form of /etc/hosts. */
    readonly hostsFile: string;
    /** Addresses by name. */
    readonly #publicNames: Map<string, string>;
    #privateNames: ReadonlyMap<string, string> = new Map();
    #callsRead = 0;
    #isOpen = true;
    #reconciling: Promise<void> = Promise.resolve();

    private constructor(
        private readonly options: RegionOptions,
        readonly vpc: Vpc,
    ) {
        this.account = options.account;
        this.hostsFile = join(options.directory, "hosts");
        this.#publicNames = new Map(listAwsNames(this.account.region).map((name) => [name, AWS_ADDRESS]));
    }

    static async start(options: RegionOptions): Promise<Region> {
        mkdirSync(options.directory, { recursive: true });
        const region = new Region(options, await Vpc.create(options.programs.nft));
        region.#writeHosts();
        await region.#serveMocks();
        region.#reconciling = region.#reconcileUntilClosed();
        return region;
    }

    /** Creates an empty private zone for the VPC, and gives its id. */
    async createPrivateZone(Name: string): Promise<string> {
        const VPC = { VPCRegion: this.account.region, VPCId: this.options.vpcId };
        const zone = { Name, VPC, CallerReference: randomUUID() };
        const schema = z.object({ Id: z.string() });
        const { Id } = await this.account.get("route53.create_hosted_zone", zone, "HostedZone", schema);
        return Id.replace("/hostedzone/", "");
    }

    /** The address that the VPC's private zones give the name. */
    resolve(name: string): string {
        const address = this.#privateNames.get(name);
        assert.ok(address !== undefined, `${name} has a record in a zone of the VPC`);
        return address;
    }

    /** Runs the one public server, with a certificate from Amazon's authority. Call it before the nodes boot. */
    async servePublicly(name: string, listener: RequestListener): Promise<void> {
        const { certificatePem: cert, privateKeyPem: key } = this.options.authority.server([name]);
        const server = createServer({ cert, key }, listener);
        await this.vpc.router.listen(PUBLIC_ADDRESS, 443, (socket) => server.emit("connection", socket));
        this.#publicNames.set(name, PUBLIC_ADDRESS);
        this.#writeHosts();
    }

    async close(): Promise<void> {
        this.#isOpen = false;
        await this.#reconciling;
        await Promise.allSettled(this.group.running.map((instance) => this.group.terminate(instance)));
        await this.group.balancer?.close();
        this.vpc.close();
    }

    async #serveMocks(): Promise<void> {
        const { authority, mock } = this.options;
        const { certificatePem: cert, privateKeyPem: key } = authority.server([
            AWS_ADDRESS,
            METADATA_ADDRESS,
            ...listAwsNames(this.account.region),
        ]);
        const connectTo = (url: string): Socket => connect(Number(new URL(url).port), "127.0.0.1");
        await this.vpc.router.listen(AWS_ADDRESS, 443, (socket) => {
            splice(
                new TLSSocket(socket, { isServer: true, cert, key }),
                Promise.resolve(connectTo(mock.url)),
            );
        });
        await this.vpc.router.listen(METADATA_ADDRESS, 80, (socket) => {
            splice(
                socket,
                this.#callerOf(socket).then(({ metadata }) => connectTo(metadata.url)),
            );
        });
        const sessions = createServer({ cert, key }, ({ socket }, response) => {
            this.#callerOf(socket).then(
                ({ credentials: { accessKeyId, secretAccessKey, token } }) => {
                    const Expiration = new Date(Date.now() + 3_600_000);
                    response.end(
                        JSON.stringify({
                            AccessKeyId: accessKeyId,
                            SecretAccessKey: secretAccessKey,
                            Token: token,
                            Expiration,
                        }),
                    );
                },
                () => response.destroy(),
            );
        });
        await this.vpc.router.listen(METADATA_ADDRESS, 443, (socket) => sessions.emit("connection", socket));
    }

    #callerOf({ remoteAddress }: Socket): Promise<BootedInstance> {
        const instance = this.group.running.find(({ address }) => address === remoteAddress);
        return instance?.booted ?? Promise.reject(new Error("The caller is no instance."));
    }

    async #reconcileUntilClosed(): Promise<void> {
        while (this.#isOpen) {
            try {
                // A refresh that starts during a slow read must not be carried out against the older declaration.
                while (this.#hasUnreadChanges()) {
                    const count = this.options.mock.calls.length;
                    await this.#readAccount();
                    this.#callsRead = count;
                }
                await this.group.reconcile();
            } catch (error) {
                this.options.onError(error);
            }
            await sleep(RECONCILE_EVERY_MS);
        }
    }

    #hasUnreadChanges(): boolean {
        const { environment, calls } = this.options.mock;
        return calls
            .slice(this.#callsRead)
            .some(
                ({ accessKeyId, action }) =>
                    accessKeyId === environment.AWS_ACCESS_KEY_ID && !READS.test(action),
            );
    }

    async #readAccount(): Promise<void> {
        this.options.rights.clearCache();
        this.vpc.setGroups(await this.account.securityGroups());
        this.group.declared = await this.account.group();
        this.group.balancer ??= await this.#startBalancer();
        const balancerName = this.group.declaredBalancer?.dnsName.toLowerCase();
        const aliases = [...(await this.account.aliases(this.options.vpcId))];
        this.#privateNames = new Map(
            aliases.filter(([, target]) => target === balancerName).map(([name]) => [name, BALANCER_ADDRESS]),
        );
        this.#writeHosts();
    }

    async #startBalancer(): Promise<LoadBalancer | undefined> {
        const { programs, directory } = this.options;
        const [targetGroup] = this.group.declared?.TargetGroupARNs ?? [];
        const balancer = targetGroup === undefined ? undefined : await this.account.balancer(targetGroup);
        if (balancer === undefined) return undefined;
        this.group.declaredBalancer = balancer;
        return LoadBalancer.start(programs.haproxy, {
            ...balancer,
            directory,
            listen: `${BALANCER_ADDRESS}:${balancer.listenerPort}`,
            addresses: INSTANCE_ADDRESSES,
            lagMs: BALANCER_LAG_MS,
            prefix: (await this.vpc.addHost(BALANCER_ADDRESS, balancer.securityGroups)).enter,
        });
    }

    /** The file is mounted, so it is changed in place. It is left alone otherwise: a reader could find it empty. */
    #writeHosts(): void {
        const text = `127.0.0.1 localhost\n${formatHosts([...this.#publicNames, ...this.#privateNames])}`;
        if (!existsSync(this.hostsFile) || readFileSync(this.hostsFile, "utf8") !== text)
            writeFileSync(this.hostsFile, text);
    }

    async #boot({ id, address, template }: Launch): Promise<BootedInstance> {
        const { directory, programs, rights, authority, onError } = this.options;
        const image = await this.account.image(template.ImageId);
        assert.equal(image.OwnerId, CANONICAL, `${image.Name} is a stock image`);
        const spec = {
            id,
            address,
            securityGroups: template.NetworkInterfaces[0].Groups,
            userData: Buffer.from(template.UserData, "base64"),
            credentials: rights.startSession(
                await this.account.roleOfProfile(template.IamInstanceProfile.Arn),
            ),
        };
        const host = {
            directory,
            vpc: this.vpc,
            cloudInit: programs.cloudInit,
            awsAuthority: authority.certificatePem,
            hosts: formatHosts([...this.#publicNames]),
        };
        return bootInstance(spec, host, onError);
    }
}

function formatHosts(names: readonly (readonly [name: string, address: string])[]): string {
    return names.map(([name, address]) => `${address} ${name}\n`).join("");
}
