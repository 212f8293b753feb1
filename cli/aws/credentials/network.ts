/** Resolves the STS endpoint preferences, proxy and CA certificates of an AWS sign-in. */
import { readStsPreferences } from "../../../provider/aws/api/partitions";
import { chooseStsEndpoint, type SignInNetwork } from "../session/endpoint";
import { SignInFailed } from "../sign-in/failure";
import { readProfiles } from "../../../provider/shared/aws-profiles";
import { expandHome } from "../../../provider/shared/files/location";
import { PortcullisError } from "../../../provider/shared/errors";
import { findProxy } from "../../../provider/shared/https/proxy";
import { readCaBundle } from "../../../provider/shared/https/trust";
import { findCallingProfile, getCliProfile } from "./calling-profile";
import type { ParsedArgs, ParsedRequest } from "./flags";

/** Reads the flags, the environment and the AWS profile, and validates them before any password prompt. */
export function resolveNetwork({ flags }: ParsedArgs, request: ParsedRequest): SignInNetwork {
    const profile = findCallingProfile(readProfiles(), getCliProfile(), flags);
    const stsPreferences = readStsPreferences(process.env, profile);
    // Assume the standard AWS partition: the role's actual partition is only known after the sign-in.
    const likelyEndpoint = chooseStsEndpoint("arn:aws:", request.region, request.endpoint, stsPreferences);
    for (const address of [new URL(request.provider.url), likelyEndpoint]) validateProxySetting(address);
    const bundles = [
        ["`--ca`", flags.ca],
        ["AWS_CA_BUNDLE", process.env.AWS_CA_BUNDLE],
        ["the profile's ca_bundle", profile.ca_bundle],
    ] as const;
    // As in the AWS CLI, only the first CA bundle that is set has to be valid. Later ones are added if they are valid.
    const [first, ...others] = bundles.flatMap(([source, path = ""]) =>
        path === "" ? [] : [{ source, path, bundle: readCaBundle(expandHome(path)) }],
    );
    if (first === undefined) return { sts: stsPreferences };
    if ("fault" in first.bundle) {
        const problem = `The CA file ${first.path} ${first.bundle.fault}.`;
        throw new SignInFailed("settings", problem, `Correct ${first.source}.`);
    }
    return {
        sts: stsPreferences,
        caPem: [first, ...others].map(({ bundle }) => ("pem" in bundle ? bundle.pem : "")).join(""),
    };
}

function validateProxySetting(address: URL): void {
    try {
        findProxy(address);
    } catch (error) {
        if (!(error instanceof PortcullisError)) throw error;
        throw new SignInFailed("settings", error.problem, error.remedy);
    }
}
