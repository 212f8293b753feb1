/** The wait after an initialisation, behind a balancer that gives each new connection to the next of three nodes. */
import { afterAll, beforeAll, expect, test } from "@jest/globals";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createVaultClient } from "../../../../../provider/vault/client/client";
import { waitForRouting } from "../../../../../provider/vault/initialization/routing";
import {
    createOpensslAuthority,
    type OpensslAuthority,
} from "../../../../../tools/services/pki/openssl-authority";

const SERVING = [200, '{"ha_enabled":true,"leader_address":"https://10.0.0.1:8200"}'] as const;
const JOINING = [200, '{"ha_enabled":true,"leader_address":""}'] as const;
const SEALED = [503, '{"errors":["Vault is sealed"]}'] as const;

let directory: string;
let authority: OpensslAuthority;
beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), "portcullis-routing-"));
    authority = createOpensslAuthority(directory);
});
afterAll(() => {
    rmSync(directory, { recursive: true });
});

/** @param thirdNode its responses, of which the last one repeats */
async function wait(thirdNode: (readonly [number, string])[], timeoutMs?: number) {
    const { certificatePem: cert, privateKeyPem: key } = authority.server();
    const sockets: unknown[] = [];
    const balancer = createServer({ cert, key }, ({ socket }, response) => {
        if (!sockets.includes(socket)) sockets.push(socket);
        const isThird = sockets.indexOf(socket) % 3 === 2;
        const [status, body] =
            (isThird && (thirdNode.length > 1 ? thirdNode.shift() : thirdNode[0])) || SERVING;
        response.writeHead(status).end(body);
    });
    await once(balancer.listen(0, "127.0.0.1"), "listening");
    const address = `https://127.0.0.1:${(balancer.address() as AddressInfo).port}`;
    const client = createVaultClient({ address, caCertificatePem: authority.certificatePem }, undefined);
    const logged: string[] = [];
    await waitForRouting(client, { address, nodes: 3 }, { log: (text) => logged.push(text), timeoutMs });
    client.close();
    balancer.close();
    return { connections: sockets.length, logged };
}

test("goes on until the last node is unsealed and knows the leader", async () => {
    expect(await wait([SEALED, JOINING, SERVING])).toEqual({ connections: 6 + 30, logged: [] });
}, 30_000);

test("says so, and does not fail, if a node never joins", async () => {
    expect((await wait([SEALED], 0)).logged).toEqual([
        expect.stringMatching(/still reach a node that is sealed/),
    ]);
});
