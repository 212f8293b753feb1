// Makes a process load Pulumi's SDK from the folder in SDK_FOLDER.
const Module = require("node:module");

const resolveFilename = Module._resolveFilename;
Module._resolveFilename = (request, parent, isMain, options) =>
    resolveFilename(
        request,
        parent,
        isMain,
        /^@pulumi\/pulumi(\/|$)/.test(request) ? { paths: [process.env.SDK_FOLDER] } : options,
    );
