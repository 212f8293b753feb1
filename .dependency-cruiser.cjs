// Which way imports go, checked by `npm run check -- imports`: down the layers, and within a capability (CONTRIBUTING.md).

const CAPABILITIES = ["outscale", "pki", "vault", "kubernetes", "aws", "ssh", "cloudhsm", "fleet"];
/** What a capability may use beside itself, `shared` and `pki`, in any layer. */
const NEIGHBOURS = {
    cloudhsm: ["ssh", "aws"], // approvers sign with SSH keys, and may meet in a bucket
    fleet: ["outscale", "kubernetes", "aws"], // it has OUTSCALE accounts, objects for an operator, and comments on AWS
    kubernetes: ["vault", "aws"], // Vault issues certificates, Route 53 proves names
    ssh: ["aws", "vault"], // workers are reached through AWS, and Vault can sign
    vault: ["kubernetes", "aws"], // it runs on AWS, and is backed up from Kubernetes
};

/** What each layer may import beside itself. */
const BELOW = {
    provider: [],
    workloads: ["provider"],
    components: ["provider", "workloads", "generated"],
    generated: ["provider", "components"], // the types of its data, and the spelling of arguments
    policy: ["provider"],
    sdk: ["provider", "workloads", "components", "generated", "emulators"], // users' tests run on an emulated account
    cli: ["provider", "workloads", "sdk", "emulators"],
    emulators: [],
};
/** The reader of users' files, which emulators use too. It knows nothing of any service. */
const READER = "^provider/shared/input/";
/** Generated data for the classes of resources. It imports nothing. */
const RESOURCE_LIMITS = "^generated/resource-limits\\.ts$";
const SUPPORT = ["test", "tools", "bench", "examples"];
/** The half of the provider that programs run, which alone knows Pulumi. */
const CLASSES = "^provider/[^/]+/classes/";
const PULUMI = "^node_modules/@pulumi/";
/** Where the folders of the capabilities are. */
const PRODUCT = ["provider", "workloads", "components", "emulators", "sdk", "cli"];
const TEST_SUPPORT = ["test/support", "test/oracles", "tools/services"];
const TESTS = [
    "explore",
    "integration",
    "e2e",
    ...PRODUCT.flatMap((layer) => [`unit/${layer}`, `simulated/${layer}`]),
];
const LAYER = `^(?:${[...PRODUCT, ...TEST_SUPPORT, ...TESTS.map((kind) => `test/${kind}`)].join("|")})/`;
/** Shared test support that may use capabilities. */
const ACROSS = [
    "deployment.ts", // each stack of the tests has an emulated OUTSCALE account
    "releases/recorded-stack.ts", // and so has each recorded one
    "releases/names.ts", // lists the flags of all commands
    "releases/(receipts|shares|sign-ins|ssh-table|vault-example).ts", // record what each capability stores
    "releases/(gate-checks|gate-servers|released-stacks|unfinished-stack).ts", // start the servers of recorded stacks
    "releases/reference/(inputs|record).ts", // record what each capability declares
    "components/gate-arguments.ts", // has arguments for every gate
    "components/refactored-wrapper.ts", // wraps a gate of AWS
    "ordinary/providers.ts", // knows the names that each service takes
    "languages/project.ts", // has an emulated OUTSCALE account too
    "languages/example-files.ts", // writes the files that all examples read
].map((file) => `^test/support/shared/${file}$`);

const below = Object.entries(BELOW).map(([layer, allowed]) => ({
    name: `${layer}-uses-what-is-below`,
    severity: "error",
    from: { path: `^${layer}/` },
    to: {
        path: `^(${[...Object.keys(BELOW), ...SUPPORT].join("|")})/`,
        pathNot: [`^(${[layer, ...allowed].join("|")})/`, READER, RESOURCE_LIMITS],
    },
}));

const neighbours = CAPABILITIES.map((capability) => ({
    name: `${capability}-stays-within-itself`,
    severity: "error",
    from: { path: `${LAYER}${capability}/` },
    to: {
        path: `${LAYER}(${CAPABILITIES.join("|")})/`,
        pathNot: `${LAYER}(${[capability, "pki", ...(NEIGHBOURS[capability] ?? [])].join("|")})/`,
    },
}));

/** Within components/shared, each folder imports only those before it. The two base classes come last. */
const SHARED_ORDER = ["arguments", "pulumi", "state", "children", "aws", "kubernetes", "grants", "access"];
const sharedOrder = SHARED_ORDER.map((folder, index) => ({
    name: "shared-components-import-one-way",
    severity: "error",
    from: { path: `^components/shared/${folder}/` },
    to: {
        path: "^components/shared/",
        pathNot: `^components/shared/(${SHARED_ORDER.slice(0, index + 1).join("|")})/`,
    },
}));

module.exports = {
    forbidden: [
        {
            name: "no-circles",
            comment: "Files that import one another cannot be read alone: move what both need into a third.",
            severity: "error",
            from: {},
            to: { circular: true },
        },
        ...below,
        ...neighbours,
        ...sharedOrder,
        {
            name: "unit-tests-are-no-library",
            comment: "What mocha's tests use too is in test/support, where one looks for it.",
            severity: "error",
            from: { pathNot: "^test/(unit|simulated)/" },
            to: { path: "^test/unit/" },
        },
        {
            name: "simulated-deployments-are-no-library",
            severity: "error",
            from: { pathNot: "^test/simulated/" },
            to: { path: "^test/simulated/" },
        },
        {
            name: "shared-knows-no-capability",
            severity: "error",
            from: {
                path: [`^(${[...PRODUCT, ...TEST_SUPPORT].join("|")})/shared/`, "^provider/engine/"],
                pathNot: ACROSS,
            },
            to: { path: `${LAYER}(${CAPABILITIES.join("|")})/`, pathNot: "^(provider|test/support)/pki/" },
        },
        {
            name: "resources-know-nothing-of-pulumi",
            comment: "Resources are plain functions: the bridge serves them to Pulumi.",
            severity: "error",
            from: { path: "^provider/", pathNot: CLASSES },
            to: { path: [PULUMI, CLASSES] },
        },
        {
            name: "the-command-and-workloads-run-without-pulumi",
            severity: "error",
            from: { path: "^(cli|workloads)/" },
            to: { path: [PULUMI, CLASSES, "^components/"] },
        },
        {
            name: "emulators-run-without-pulumi",
            severity: "error",
            from: { path: "^emulators/" },
            to: { path: PULUMI },
        },
    ],
    options: {
        tsConfig: { fileName: "tsconfig.json" },
        tsPreCompilationDeps: true,
        doNotFollow: { path: "node_modules" },
        exclude: { path: "^dist/" },
    },
};
