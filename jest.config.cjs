// Configures jest, which runs test/unit and test/simulated. ADR 24 explains the choice of runner.
module.exports = {
    roots: ["<rootDir>/test/unit", "<rootDir>/test/simulated"],
    testMatch: ["**/*.test.ts"],
    // Test files share one module cache, so Pulumi's SDK loads once per process. A shared fixture also loads only once:
    // it must register its hooks in a function that each test file calls. Each file must restore its spies.
    runner: "jest-light-runner/child-process",
    // The setup file registers tsx, which compiles TypeScript.
    transform: {},
    setupFiles: ["<rootDir>/tools/jest/setup.mjs"],
};
