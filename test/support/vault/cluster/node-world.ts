/**
 * What a node finds around it on AWS, run in the network of a test's machine: the metadata service at its own address,
 * AWS's services under their own names, and the server program to fetch. `tsx node-world.ts <JSON of WorldOptions>`;
 * it says `ready` once all of it listens.
 */
import { createReadStream, existsSync, readFileSync, rmSync, watchFile } from "node:fs";
import { request as plainRequest } from "node:http";
import { createServer as createSecureServer } from "node:https";
import { connect } from "node:net";
import {
    startInstanceMetadata,
    type InstanceIdentity,
} from "../../../../tools/services/aws/instance-metadata";
import { REGION } from "../../../../tools/services/aws/moto-calls";
import { forwarder } from "../forwarder";

export interface WorldOptions {
    readonly identity: InstanceIdentity;
    /** Where the services' names lead. */
    readonly services: string;
    /** Files of the certificate for all those names. */
    readonly tls: { readonly certificate: string; readonly privateKey: string };
    /** A socket file behind which moto is. */
    readonly moto: string;
    /** The file that is served at any path of the host whose name begins with `programs.`. */
    readonly program: string;
    /** While this file is there, nothing answers for the key service. */
    readonly noKeys: string;
    /** The same for EC2. */
    readonly noEc2: string;
    /** Once this file is there, the metadata announces the instance's termination. */
    readonly terminating: string;
    /** A socket file to make, which leads to the node's API. */
    readonly api: string;
}

async function main(options: WorldOptions): Promise<void> {
    const { identity, services, tls, moto, program, noKeys, api } = options;
    const metadata = await startInstanceMetadata(identity);
    watchFile(options.terminating, { interval: 200 }, ({ mtimeMs }) => {
        if (mtimeMs > 0) metadata.announce({ targetState: "Terminated" });
    });
    const port = Number(new URL(metadata.url).port);
    const aws = createSecureServer(
        { cert: readFileSync(tls.certificate), key: readFileSync(tls.privateKey) },
        (incoming, response) => {
            const { method, url, headers } = incoming;
            const host = headers.host ?? "";
            if (
                (host.startsWith("kms.") && existsSync(noKeys)) ||
                (host.startsWith("ec2.") && existsSync(options.noEc2))
            ) {
                incoming.socket.destroy();
                return;
            }
            if (host.startsWith("programs.")) {
                createReadStream(program).pipe(response);
                return;
            }
            // The test's key and secret are in one region of moto's, whatever the node's is.
            const [service = "", region = ""] = host.split(".");
            const moved = {
                ...headers,
                host: `${service}.${REGION}.amazonaws.com`,
                authorization: headers.authorization?.replace(region, REGION) ?? "",
            };
            const outgoing = plainRequest(
                { socketPath: moto, path: url, method, headers: moved },
                (answer) => {
                    response.writeHead(answer.statusCode ?? 500, answer.headers);
                    answer.pipe(response);
                },
            );
            outgoing.on("error", () => response.destroy());
            incoming.pipe(outgoing);
        },
    );
    rmSync(api, { force: true });
    const listening = [
        forwarder(() => connect(port, "127.0.0.1")).listen(80, "169.254.169.254"),
        aws.listen(443, services),
        forwarder(() => connect(8200, identity.address)).listen(api),
    ];
    await Promise.all(listening.map((server) => new Promise((resolve) => server.once("listening", resolve))));
    process.stdout.write("ready\n");
}

void main(JSON.parse(process.argv[2] ?? "{}") as WorldOptions);
