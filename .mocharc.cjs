// Mocha runs what meets real servers and the real engine: test/integration, test/explore, test/e2e, test/rehearsal.

// On a runner, previews do not warn of missing keys: tests get the same answers everywhere.
delete process.env.CI;

// Node reads this file at each start, which takes longer than starting: only npm needs it, for its registry.
const { NODE_EXTRA_CA_CERTS: authorities } = process.env;
if (authorities !== undefined) process.env.PORTCULLIS_REGISTRY_CA = authorities;
delete process.env.NODE_EXTRA_CA_CERTS;

// Programs in Go that inherit these take a sixth less of the processors, for a little more memory.
process.env.GOGC ??= "1000";
process.env.GOMEMLIMIT ??= "1GiB";

module.exports = {
    require: ["tsx/cjs", "./tools/short-stacks.cjs", "./tools/mocha/hooks.cjs"],
    exit: true,
    extension: ["ts"],
    // Generous, because several files share each core.
    timeout: 180_000,
    slow: 5_000,
};
