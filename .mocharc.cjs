// Mocha runs what meets real servers and the real engine: test/integration, test/explore, test/e2e.

// On a runner, previews do not warn of missing keys: tests get the same answers everywhere.
delete process.env.CI;

// Node reads this file at each start, which takes longer than starting: only npm needs it, for its registry.
const { NODE_EXTRA_CA_CERTS: authorities } = process.env;
if (authorities !== undefined) process.env.PORTCULLIS_REGISTRY_CA = authorities;
delete process.env.NODE_EXTRA_CA_CERTS;

// Programs in Go that inherit these take a sixth less of the processors, for a little more memory.
process.env.GOGC ??= "1000";
process.env.GOMEMLIMIT ??= "1GiB";

// Go's runtime wakes every 20 microseconds while it works. With 1 ms of timer slack, which child processes inherit, a test
// of a Vault cluster takes a tenth less processor time.
try {
    require("node:fs").writeFileSync("/proc/self/timerslack_ns", "1000000");
} catch {
    // Not on Linux, or not allowed: the tests only take longer.
}

module.exports = {
    require: ["./tools/pulumi/lazy-modules.cjs", "tsx/cjs"],
    extension: ["ts"],
    timeout: 60_000,
    slow: 5_000,
};
