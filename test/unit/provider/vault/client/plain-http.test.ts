/** Tests which Vault addresses count as exposed, and what lets a command use one. Nothing is sent. */
import { expect, test } from "@jest/globals";
import { readVaultTarget } from "../../../../../cli/vault/snapshot/settings";
import { classifyTransport } from "../../../../../provider/vault/client/plain-http";
import { useEnvironment } from "../../../cleanup";

const setVariable = useEnvironment();

test.each([
    ["tls", ["https://vault.example.org", "HTTPS://127.0.0.1:8200"]],
    [
        "loopback",
        [
            "http://127.0.0.1:8200",
            "http://127.8.9.1",
            "HTTP://LocalHost",
            "http://[::1]:8200",
            "http://0.0.0.0",
        ],
    ],
    [
        "exposed",
        ["http://vault.vault.svc:8200", "http://10.0.0.9", "http://[fd00::1]", "http://vault.localhost"],
    ],
    [
        "exposed",
        ["http://127.0.0.1.example.org", "http://localhost.example.org", "http://127.0.0.1@example.org"],
    ],
    [undefined, ["", "localhost:8200", "127.0.0.1:8200", "unix:///run/vault.sock"]],
])("%s: %j", (transport, addresses) => {
    expect(addresses.map(classifyTransport)).toEqual(addresses.map(() => transport));
});

test("only the value true of the variable allows an exposed address", () => {
    const read = (value: string) =>
        readVaultTarget({}, { VAULT_ADDR: "http://vault.invalid", PORTCULLIS_ALLOW_PLAIN_HTTP: value });
    expect(read("true").allowPlainHttp).toBe(true);
    expect(() => read("false")).toThrow("--allow-plain-http");
    expect(() => read("no")).toThrow("neither true nor false");
});

test("loopback is exposed if it goes through a proxy on another machine", () => {
    const read = () => readVaultTarget({}, { VAULT_ADDR: "http://127.0.0.1:8200" });
    setVariable("http_proxy", "http://proxy.invalid:3128");
    expect(read).not.toThrow();
    setVariable("no_proxy", "<-loopback>");
    expect(read).toThrow("would leave this machine without TLS");
});
