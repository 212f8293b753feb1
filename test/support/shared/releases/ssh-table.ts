/** Records the item `fleet` of SshKeyRotation's table, as DynamoDB receives it. */
import { once } from "node:events";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { z } from "zod";
import { openRegistry, type Registry } from "../../../../workloads/ssh/workers/registry";
import { withEnvironment } from "../environment";
import { writeRecording, type Release } from "./releases";

export const FLEET = { tag: { key: "RotateSSHKeys", value: "true" }, document: "keys-worker" };

export const sshTableSchema = z.object({ items: z.array(z.unknown()) });

/** Writes `ssh-table.json`. */
export async function recordSshTable(release: Release): Promise<void> {
    const items: unknown[] = [];
    await withTable(items, (registry) => registry.setFleet(FLEET));
    writeRecording(release, "ssh-table.json", { items });
}

/** Opens the registry on a local server whose PutItem adds to `items`, and whose Scan returns them. */
export async function withTable<T>(items: unknown[], work: (registry: Registry) => Promise<T>): Promise<T> {
    const server = createServer((request, response) => {
        void json(request).then((body) => {
            const { Item } = z.looseObject({}).parse(body);
            if (Item !== undefined) items.push(Item);
            response.end(JSON.stringify(Item === undefined ? { Items: items } : {}));
        });
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const { port } = z.object({ port: z.number() }).parse(server.address());
    const environment = {
        AWS_ENDPOINT_URL_DYNAMODB: `http://127.0.0.1:${port}`,
        AWS_IGNORE_CONFIGURED_ENDPOINT_URLS: "false",
        AWS_PROFILE: "",
        AWS_ACCESS_KEY_ID: "ACCESSKEYOFAFIXTURE0",
        AWS_SECRET_ACCESS_KEY: "opens-nothing",
        AWS_EC2_METADATA_DISABLED: "true",
        no_proxy: "127.0.0.1",
        NO_PROXY: "127.0.0.1",
    };
    try {
        return await withEnvironment(environment, async () =>
            work(await openRegistry("workers", "eu-west-3")),
        );
    } finally {
        server.close().closeAllConnections();
    }
}
