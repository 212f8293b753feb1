/** The functions of the profile resource, in a test's own home directory. */
import {
    sdkProfile,
    type SdkProfileInputs,
    type SdkProfileState,
} from "../../../../../provider/outscale/profile/sdk-profile";
import { context, modeAt, textAt } from "../../engine/own-home";

export const SECRET = "SK-TOP-SECRET-0123456789";

export function inputsOf(over: Partial<SdkProfileInputs> = {}): SdkProfileInputs {
    return {
        client: "sdk",
        profile: "secure",
        path: "~/.osc/config.json",
        accessKeyId: "AK",
        secretKey: SECRET,
        region: "eu-west-2",
        adopt: false,
        ...over,
    };
}

export async function create(over: Partial<SdkProfileInputs> = {}): Promise<SdkProfileState> {
    return (await sdkProfile.create(inputsOf(over), context)).state;
}

export async function read(state: SdkProfileState): Promise<SdkProfileState | undefined> {
    return (await sdkProfile.read("id", state, context))?.state;
}

export async function update(
    state: SdkProfileState,
    over: Partial<SdkProfileInputs> = {},
): Promise<SdkProfileState> {
    return sdkProfile.update("id", state, inputsOf(over), context);
}

export async function destroy(state: SdkProfileState): Promise<void> {
    await sdkProfile.delete("id", state, context);
}

export const CONFIG = ".osc/config.json";

export const text = (path = CONFIG): string => textAt(path);
export const parsed = (path = CONFIG): Record<string, unknown> =>
    // A profile file is an object of profiles.
    JSON.parse(text(path)) as Record<string, unknown>;
export const modeOf = (path = CONFIG): string => modeAt(path);
