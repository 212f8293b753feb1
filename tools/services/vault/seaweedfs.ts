/** Runs SeaweedFS on loopback: an S3-compatible store that checks signatures and is neither AWS nor a mock of it. */
import { randomBytes } from "node:crypto";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CreateBucketCommand, ListBucketsCommand, S3Client } from "@aws-sdk/client-s3";
import { findCondaProgram } from "../shared/conda";
import { findFreePorts, startServer } from "../shared/server";

const VERSION = "4.18";
const REGION = "eu-west-2";
const PARTS = ["s3", "master", "volume", "filer"];
const PORT_FLAGS = PARTS.flatMap((part) => [`${part}.port`, `${part}.port.grpc`]);

export interface SeaweedFs {
    /** The S3 endpoint, `http://127.0.0.1:<port>`. */
    readonly url: string;
    /** The region and the only accepted key, as variables for an AWS client. Instance metadata is turned off. */
    readonly environment: Readonly<
        Record<
            "AWS_REGION" | "AWS_ACCESS_KEY_ID" | "AWS_SECRET_ACCESS_KEY" | "AWS_EC2_METADATA_DISABLED",
            string
        >
    >;
    /** A client with that key. */
    readonly client: S3Client;
    readonly end: () => Promise<void>;
}

/** Returns the `weed` binary from conda-forge, or the reason why it is missing. */
export async function findSeaweedFs(): Promise<{ readonly command: string } | { readonly missing: string }> {
    const found = await findCondaProgram({ name: "seaweedfs", version: VERSION }, "weed");
    return "missing" in found ? found : { command: found.path };
}

/** Starts all parts of SeaweedFS in one process, with its data in `directory`, and creates the buckets. */
export async function startSeaweedFs(
    { command }: { readonly command: string },
    directory: string,
    buckets: readonly string[],
): Promise<SeaweedFs> {
    const [accessKey, secretKey] = [randomBytes(10).toString("hex"), randomBytes(20).toString("hex")];
    const identities = [{ name: "test", credentials: [{ accessKey, secretKey }], actions: ["Admin"] }];
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, "s3.json"), JSON.stringify({ identities }));
    const ports = await findFreePorts(PORT_FLAGS.length);
    const url = `http://127.0.0.1:${String(ports[0])}`;
    const client = new S3Client({
        endpoint: url,
        region: REGION,
        forcePathStyle: true,
        credentials: { accessKeyId: accessKey, secretAccessKey: secretKey },
    });
    const server = await startServer({
        command,
        cwd: directory,
        // One volume at a time, because a new master delays all but its first volume.
        environment: { WEED_MASTER_VOLUME_GROWTH_COPY_1: "1" },
        args: [
            "-logtostderr",
            "server",
            "-dir=.",
            "-ip=127.0.0.1",
            "-ip.bind=127.0.0.1",
            ...PORT_FLAGS.map((flag, index) => `-${flag}=${String(ports[index])}`),
            "-master.telemetry=false",
            // A single master does not wait for an election.
            "-master.peers=none",
            "-master.volumeSizeLimitMB=64",
            "-volume.max=100",
            "-volume.minFreeSpace=0",
            "-filer.localSocket=filer.sock",
            "-s3",
            "-s3.config=s3.json",
            "-s3.localSocket=s3.sock",
            "-s3.port.iceberg=0",
        ],
        isReady: () => client.send(new ListBucketsCommand()).then(() => true),
    });
    const end = async (): Promise<void> => {
        client.destroy();
        await server.end("SIGKILL");
        // No flag moves these sockets.
        for (const [index, part] of PARTS.entries())
            rmSync(`/tmp/seaweedfs-${part}-grpc-${String(ports[2 * index + 1])}.sock`, { force: true });
    };
    try {
        for (const Bucket of buckets) await client.send(new CreateBucketCommand({ Bucket }));
    } catch (error) {
        await end();
        throw error;
    }
    const environment = {
        AWS_REGION: REGION,
        AWS_ACCESS_KEY_ID: accessKey,
        AWS_SECRET_ACCESS_KEY: secretKey,
        AWS_EC2_METADATA_DISABLED: "true",
    };
    return { url, environment, client, end };
}
