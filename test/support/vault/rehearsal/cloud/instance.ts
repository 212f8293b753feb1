/** An EC2 instance: a machine with systemd that boots from a stock image and the launch template's user data. */
import { appendFileSync, copyFileSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import {
    startInstanceMetadata,
    type RoleCredentials,
    type RunningMetadata,
} from "../../../../../tools/services/aws/instance-metadata";
import { runCloudInit, seedCloudInit, type CloudInit } from "../../../../../tools/services/vault/cloud-init";
import { startMachine, type Machine } from "../../../../../tools/services/vault/machine";
import { NODE_SETTINGS } from "./endpoints";
import type { Vpc } from "./vpc";

const TRUSTED_AUTHORITIES = "/etc/ssl/certs/ca-certificates.crt";

export interface InstanceSpec {
    readonly id: string;
    readonly address: string;
    readonly securityGroups: readonly string[];
    readonly userData: Buffer;
    readonly credentials: RoleCredentials;
}

export interface InstanceHost {
    readonly directory: string;
    readonly vpc: Vpc;
    readonly cloudInit: CloudInit;
    /** The authority of the mock's certificate, PEM. An image trusts Amazon's. */
    readonly awsAuthority: string;
    /** The public names, as lines of /etc/hosts. */
    readonly hosts: string;
}

export interface BootedInstance {
    readonly machine: () => Machine;
    readonly metadata: RunningMetadata;
    readonly credentials: RoleCredentials;
    readonly reboot: () => Promise<void>;
    readonly destroy: () => Promise<void>;
}

/** Starts the machine. Its first boot goes on afterwards, and reports a failure to `onError`. */
export async function bootInstance(
    spec: InstanceSpec,
    host: InstanceHost,
    onError: (error: unknown) => void,
): Promise<BootedInstance> {
    const directory = join(host.directory, spec.id);
    const metadata = await startInstanceMetadata(spec);
    const prepare = (root: string): void => {
        writeImage(root, host);
        seedCloudInit(root, spec.id, spec.userData);
    };
    const powerOn = async (): Promise<Machine> => {
        const started = await startMachine({ directory, addresses: [], prepare });
        if ("missing" in started) throw new Error(started.missing);
        host.vpc.attach(started.pid, spec.address, spec.securityGroups);
        return started;
    };
    let machine = await powerOn();
    let isDestroyed = false;
    runCloudInit(machine, host.cloudInit).catch((error: unknown) => {
        if (!isDestroyed) onError(error);
    });
    const destroy = async (): Promise<void> => {
        isDestroyed = true;
        await machine.powerOff();
        await metadata.close();
        rmSync(directory, { recursive: true, force: true });
    };
    const reboot = async (): Promise<void> => {
        await machine.powerOff();
        machine = await powerOn();
    };
    return { machine: () => machine, metadata, credentials: spec.credentials, reboot, destroy };
}

/** Adds only the way to the mocks to this machine's own files. The image has no server. */
function writeImage(root: string, { awsAuthority, hosts }: InstanceHost): void {
    const place = (path: string): string => {
        mkdirSync(dirname(join(root, path)), { recursive: true });
        return join(root, path);
    };
    copyFileSync(TRUSTED_AUTHORITIES, place(TRUSTED_AUTHORITIES));
    appendFileSync(place(TRUSTED_AUTHORITIES), awsAuthority);
    writeFileSync(place("etc/hosts"), `127.0.0.1 localhost machine\n${hosts}`);
    const settings = Object.entries(NODE_SETTINGS).map(([name, value]) => `${name}=${value}`);
    writeFileSync(
        place("etc/systemd/system.conf.d/mocks.conf"),
        `[Manager]\nDefaultEnvironment=${settings.join(" ")}\n`,
    );
}
