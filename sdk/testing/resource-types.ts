/** Adapts this package's resource types to unit tests: every check stays, but no server is called and no file written. */
import { formatCommandLine } from "../../provider/aws/profile/command-line";
import type { CliProfileInputs } from "../../provider/aws/profile/inputs";
import { buildCredentialsFlags } from "../../provider/aws/profile/sign-in";
import { UNKNOWN, type Context } from "../../provider/engine/resource";
import type { KeysWith, TypeToken } from "../../provider/catalogue";
import { REGISTRY, type AnyResourceType } from "../../provider/registry";
import { verifyAccess } from "../../provider/vault/initialization/access-review";
import { computeOperationOutputs } from "./services/cloudhsm";
import { deriveUuid } from "./services/mocked-resource";
import { computeInitializationOutputs } from "./services/vault";
import { asProperties, type Properties } from "./values";

type Adapter = (type: AnyResourceType) => AnyResourceType;
/** The types that would reach a real server or file. OUTSCALE's API is emulated. */
type ExternalToken = Exclude<TypeToken, KeysWith<{ uses: "nothing" | "outscale" }>>;

const ADAPTERS: Record<ExternalToken, Adapter> & Partial<Record<TypeToken, Adapter>> = {
    "outscale:SdkProfile": (type) => ({
        ...onlyCheck(type, () => ({ driftedKeys: [] })),
        // The real default is the region in this machine's settings.
        check: (inputs, ...rest) => type.check({ region: "eu-west-2", ...asProperties(inputs) }, ...rest),
    }),
    "pki:SignedCertificates": ignoreRequests,
    "vault:VaultInitialization": (type) => ({
        ...onlyCheck(type, computeInitializationOutputs),
        verify: verifyVaultAccess,
    }),
    "vault:TlsFilesCheck": ignoreRequestedKey,
    "vault:NodeRelease": (type) => onlyCheck(type, () => ({})),
    "aws:CliProfile": (type) => onlyCheck(type, computeProfileOutputs),
    "cloudhsm:QuorumPolicy": (type) =>
        onlyCheck(type, () => ({ pending: [], isSettled: true, hsmSerials: [] })),
    "cloudhsm:ApprovedOperation": (type) => ({
        ...onlyCheck(type, computeOperationOutputs),
        // An operation runs once. Only the ledger's path can change afterwards.
        update: (_id, state, inputs) => Promise.resolve({ ...state, ...inputs }),
    }),
};

/** Returns the token of one of this package's custom resources, or undefined for any other Pulumi type. */
export function parseTypeToken(type: string): TypeToken | undefined {
    const token = /^(?:pulumi-nodejs:dynamic\/|portcullis:)(.+)$/.exec(type)?.[1];
    // The cast is safe: the keys of `REGISTRY` are the tokens.
    return token !== undefined && Object.hasOwn(REGISTRY, token) ? (token as TypeToken) : undefined;
}

export function getOfflineType(token: TypeToken): AnyResourceType {
    const { type } = REGISTRY[token];
    return ADAPTERS[token]?.(type) ?? type;
}

/**
 * Keeps a type's `check` and `diff`, which do no I/O. Its state is then the inputs and the computed outputs.
 * @param computeOutputs takes the type's own inputs
 */
function onlyCheck(
    type: AnyResourceType,
    computeOutputs: (inputs: never) => Properties | Promise<Properties>,
): AnyResourceType {
    // The cast is safe: `check` has validated the inputs.
    const buildState = async (inputs: Properties) => ({
        ...inputs,
        ...(await computeOutputs(inputs as never)),
    });
    return {
        token: type.token,
        schema: type.schema,
        check: (...args) => type.check(...args),
        diff: (...args) => type.diff(...args),
        create: async (inputs) => ({
            id: deriveUuid(JSON.stringify(inputs)),
            state: await buildState(inputs),
        }),
        read: (id, state) => Promise.resolve({ id, state }),
        update: (_id, _state, inputs) => buildState(inputs),
        delete: () => Promise.resolve(),
    };
}

function computeProfileOutputs(inputs: CliProfileInputs): Properties {
    const { path = "~/.aws/config", command = ["portcullis"] } = inputs;
    const credentialProcess = formatCommandLine([
        ...command,
        "credentials",
        ...buildCredentialsFlags(inputs),
    ]);
    return { configFile: path, credentialProcess, driftedKeys: [] };
}

/** A program's certificates were signed for its real keys, so they can never match the requests of a test. */
function ignoreRequests(type: AnyResourceType): AnyResourceType {
    const withAnswers = (state: Properties) => {
        const tiers = Object.keys(asProperties(state.certificates)).filter((tier) => tier !== "root");
        return { ...state, answered: Object.fromEntries(tiers.map((tier) => [tier, 0])) };
    };
    return {
        ...type,
        check: (inputs, ...rest) => type.check({ ...asProperties(inputs), requests: undefined }, ...rest),
        async create(...args) {
            const { id, state } = await type.create(...args);
            return { id, state: withAnswers(state) };
        },
        update: async (...args) => withAnswers(await type.update(...args)),
    };
}

/** For the same reason, a server's certificate cannot match a key that a CertificateRequest generated in the test. */
function ignoreRequestedKey(type: AnyResourceType): AnyResourceType {
    return {
        ...type,
        checkInRun(inputs, lastInputs, { declared, now }) {
            const hasRequests = declared.list("pki:CertificateRequest").length > 0;
            const result = type.check(
                hasRequests ? { ...inputs, publicKey: UNKNOWN } : inputs,
                now(),
                lastInputs,
            );
            return Promise.resolve({ ...result, inputs: { ...result.inputs, publicKey: inputs.publicKey } });
        },
    };
}

/** Runs the part of VaultInitialization's `verify` that refuses a lock-out, as on a machine without credentials. */
function verifyVaultAccess(state: Properties, inputs: Properties, context: Context<unknown>): Promise<void> {
    return Promise.resolve().then(() => {
        // The cast is safe: these are the type's own state and inputs, and all credentials are optional.
        const args = [state, inputs, { ...context, client: {} }] as unknown as Parameters<
            typeof verifyAccess
        >;
        verifyAccess(...args);
    });
}
