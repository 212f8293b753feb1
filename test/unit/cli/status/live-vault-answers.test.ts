/** Tests that `status --live` reads only Vault's own answers as "nothing there" or "denied". */
import { createServer } from "node:http";
import { expect, test } from "@jest/globals";
import { readData } from "../../../../cli/status/live/vault/api";
import { listen } from "../../../../emulators/shared/listening";
import { createVaultClient } from "../../../../provider/vault/client/client";

async function read(status: number, body: object) {
    const { port, close } = await listen(
        createServer((_request, response) => response.writeHead(status).end(JSON.stringify(body))),
    );
    const server = createVaultClient({ address: `http://127.0.0.1:${port}` }, undefined);
    return readData({ server, token: "token" }, "auth/oidc/role?list=true").finally(close);
}

test("Vault's data, and its refusals, are answers", async () => {
    expect(await read(200, { data: { keys: ["people"] } })).toEqual({ keys: ["people"] });
    expect(await read(404, { errors: [] })).toBeUndefined();
    await expect(read(403, { errors: ["permission denied"] })).rejects.toMatchObject({
        name: "VaultRefusal",
    });
});

test.each([
    [200, {}],
    [200, { data: null }],
    [200, { errors: [] }],
    [403, { message: "Forbidden" }],
    [404, { message: "Not Found" }],
])("a %i with %j is not", async (status, body) => {
    await expect(read(status, body)).rejects.toThrow("not from the Vault API");
});
