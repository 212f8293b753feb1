// Implements "@jest/globals" for jest-light-runner, which provides jest's API only as globals and has no timeouts.
// This module gives every test and hook a timeout, so that a hanging test fails instead of blocking the run.
const { includeCauses } = require("../error-causes.cjs");

// Captured now, because tests may install fake timers.
const { setTimeout, clearTimeout } = globalThis;

/** Generous, because tests share a busy machine. The last argument of a test or hook overrides it. */
const DEFAULT_TIMEOUT_MS = 300_000;

function withTimeout(body, timeoutMs = DEFAULT_TIMEOUT_MS) {
    return async (...args) => {
        let timer;
        const timeout = new Promise((_resolve, reject) => {
            timer = setTimeout(
                () => reject(new Error(`Exceeded the timeout of ${timeoutMs} ms.`)),
                timeoutMs,
            );
        });
        try {
            await Promise.race([body(...args), timeout]);
        } catch (error) {
            throw includeCauses(error);
        } finally {
            clearTimeout(timer);
        }
    };
}

const wrapHook = (defineHook) => (body, timeoutMs) => defineHook(withTimeout(body, timeoutMs));
const wrapTest = (defineTest) => (title, body, timeoutMs) => defineTest(title, withTimeout(body, timeoutMs));

// Copy the properties of the global `test`, such as `skip` and `only`. Only `test` and `test.each` get a timeout.
const test = Object.assign(wrapTest(globalThis.test), globalThis.test, {
    each: (...table) => wrapTest(globalThis.test.each(...table)),
});

module.exports = {
    describe: globalThis.describe,
    expect: globalThis.expect,
    jest: globalThis.jest,
    test,
    it: test,
    beforeAll: wrapHook(globalThis.beforeAll),
    beforeEach: wrapHook(globalThis.beforeEach),
    afterEach: wrapHook(globalThis.afterEach),
    afterAll: wrapHook(globalThis.afterAll),
};
