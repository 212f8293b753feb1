/** Resolves the OUTSCALE account for a command from its flags, then the environment, then the profile files. */
import { PortcullisError } from "../../../provider/shared/errors";
import { extractAccountEvidence, isConclusive } from "../../../provider/outscale/binding/evidence";
import { findDeployedProfile } from "../../../provider/outscale/binding/stack-profile";
import { AmbiguousProfile, loadSettings, type OutscaleSettings } from "../../../provider/outscale/settings";

/** Flags that select an account. Access keys have no flag: every user of a machine can see command arguments. */
export interface AccountFlags {
    readonly profile?: string;
    readonly configFile?: string;
    readonly region?: string;
    readonly endpoint?: string;
    readonly caFile?: string;
    readonly x509CertPath?: string;
    readonly x509KeyPath?: string;
}

/**
 * Resolves the settings as the provider does, with the flags in place of the stack's configuration.
 * @param states the outputs of the stack's resources, if the command is about a stack
 */
export async function resolveAccountSettings(
    flags: AccountFlags,
    states: readonly object[] = [],
): Promise<OutscaleSettings> {
    try {
        if (!states.some((state) => isConclusive(extractAccountEvidence(state)))) return loadSettings(flags);
        const defaultProfile = await findDeployedProfile(flags, states, (api) => api.withoutRetries());
        return loadSettings({ ...flags, defaultProfile });
    } catch (error) {
        if (!(error instanceof PortcullisError)) throw error;
        const { code, problem, property } = error;
        if (error instanceof AmbiguousProfile) {
            const remedy = `Name the profile, for example with --profile ${error.example}.`;
            throw new PortcullisError({ code, property: "--profile", problem, remedy });
        }
        // The remedy for missing keys mentions a stack's configuration, which a command does not have.
        if (property !== "accessKeyId") throw error;
        const remedy =
            "Set OSC_ACCESS_KEY and OSC_SECRET_KEY, or name a profile of ~/.osc/config.json that has access_key and secret_key (--profile).";
        throw new PortcullisError({ code, property, problem, remedy });
    }
}
