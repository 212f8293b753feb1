// Combines mocha's spec and JSON reporters. It also prints each error at once, because a run can take an hour.
const { reporters, Runner } = require("mocha");

module.exports = class SpecAndJson extends reporters.Spec {
    constructor(runner, options) {
        super(runner, options);
        new reporters.JSON(runner, options);
        runner.on(Runner.constants.EVENT_TEST_FAIL, (test, error) => {
            console.log(`FAIL ${test.file ?? test.title}\n${error.stack ?? error.message}`);
            for (let { cause } = error; cause; { cause } = cause)
                console.log(`Caused by: ${cause.message ?? cause}`);
        });
    }
};
