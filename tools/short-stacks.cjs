// Skips the stack traces that tests never read. Pulumi's SDK tracks leaked promises by creating an Error without a
// message for every resource property, and formatting those with source maps takes a third of a component's test.
const formatStack = Error.prepareStackTrace;
Error.prepareStackTrace = (error, frames) =>
    error.message === "" || formatStack === undefined ? String(error) : formatStack(error, frames);
