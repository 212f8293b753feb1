/** Settings for OpenSSH's client, from what workers say of themselves. */
import { execFileSync } from "node:child_process";
import { expect, test } from "@jest/globals";
import type { WorkerRecord } from "../../../../../workloads/ssh/workers/records";
import {
    filterReachable,
    buildSshConfig,
    buildWrapperScript,
    needsEd25519First,
} from "../../../../../cli/ssh/with/client-files";

const worker = (id: string, address: string, user = "ec2-user"): WorkerRecord => ({
    id,
    status: "ready",
    since: "",
    seen: {},
    login: { user, address, port: 22, hostKeys: [] },
});

test("no name becomes a setting or an option", () => {
    const odd = [
        worker("i-1", "10.0.0.1", "a b"),
        worker("i-2", "10.0.0.2", "a\nProxyCommand x"),
        worker("i-3", "10.0.0.3", "-oProxyCommand=x"),
        worker("i-4", "10.0.0.4 x"),
        worker("i-5\nHost *", "10.0.0.5"),
        worker("*", "10.0.0.6"),
    ];
    expect(filterReachable([...odd, worker("i-7", "fd00::7", "svc.deploy$")]).map(({ id }) => id)).toEqual([
        "i-7",
    ]);
});

test("an address stands for a worker only where no other has it, and the key is for workers alone", () => {
    const workers = [worker("i-1", "10.0.0.1"), worker("i-2", "10.0.0.1"), worker("i-3", "10.0.0.3")];
    const places = { ssh: "/s", agent: "/a", ed25519Agent: "/e", knownHosts: "/k" };
    const config = buildSshConfig(filterReachable(workers), places);
    expect(config.match(/^Host .*$/gm)).toEqual([
        ...["Host i-1", "Host i-2", "Host i-3 10.0.0.3"],
        "Host * !i-1 !i-2 !i-3 !10.0.0.3",
    ]);
    expect(config.split("Host *")[1]).not.toContain("IdentityAgent");
});

test("no worker is lent the agent, whatever the user's own settings say", () => {
    const places = { ssh: "/s", agent: "/a", ed25519Agent: "/e", knownHosts: "/k" };
    const [first = ""] = buildSshConfig(filterReachable([worker("i-1", "10.0.0.1")]), places).split("\n\n");
    expect(first).toContain("\n    ForwardAgent no");
});

test("the command for a jump host survives spaces and percent signs", () => {
    const places = { ssh: "/a 5%/ssh", agent: "/a 5%/agent", ed25519Agent: "/e", knownHosts: "/k" };
    const route = { userHops: ["ada@gate:23"], proxyCommand: undefined, workerHops: [] };
    const config = buildSshConfig(filterReachable([worker("i-1", "10.0.0.1")]), places, route);
    expect(config).toContain("ProxyCommand '/a 5%%/ssh' -W '[%h]:%p' -p 23 -- ada@gate\n");
    expect(config).toContain('IdentityAgent "/a 5%%/agent"\n');
});

test("a program's path is one word", () => {
    expect(buildWrapperScript("/it's/ssh", "/c", "/a", undefined)).toContain(
        `exec '/it'\\''s/ssh' -F /c "$@"\n`,
    );
});

test.each([
    ["/dev/null", undefined, ""],
    ["/dev/null", "/a b", "/a b"],
    ["/started/by/the/command", "/a b", "/started/by/the/command"],
])("with the agent %s, where the user's was %s, ssh gets %j", (SSH_AUTH_SOCK, userAgent, expected) => {
    const script = buildWrapperScript("ssh", "/c", "/dev/null", userAgent).replace(
        /exec .*/,
        'printf %s "$SSH_AUTH_SOCK"',
    );
    expect(execFileSync("/bin/sh", ["-c", script], { env: { SSH_AUTH_SOCK }, encoding: "utf8" })).toBe(
        expected,
    );
});

test("Ed25519 comes first only where a worker needs that, and no other worker refuses it", () => {
    const workers = ([undefined, "ed25519", "ecdsa"] as const).map((onlyKeyType, index) => ({
        id: `i-${index}`,
        login: { user: "ada", address: "10.0.0.1", port: 22, hostKeys: [], onlyKeyType },
    }));
    const config = buildSshConfig(workers, { ssh: "/s", agent: "/a", ed25519Agent: "/e", knownHosts: "/k" });
    expect(config.match(/(?<=IdentityAgent ")[^"]+/g)).toEqual(["/a", "/e", "/a"]);
    const logins = workers.map(({ login }) => login);
    expect([logins.slice(0, 2), logins].map(needsEd25519First)).toEqual([true, false]);
});
