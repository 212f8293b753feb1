/** Asks an emulated OUTSCALE account whether it still accepts a key and a certificate, and cuts Pulumi off from it. */
import type { RunningEmulator } from "../../../emulators/outscale";
import { createOutscaleApi, type ClientCertificate } from "../../../provider/outscale/api/client";
import { isPermissionDenied, OutscaleError } from "../../../provider/outscale/api/errors";
import { OFFICE } from "../outscale/account-program";
import type { Outage } from "./suite";

export interface Key {
    readonly accessKey: string;
    readonly secretKey: string;
}

/** The account refuses an unknown key with this code, and everything else with the status 401. */
const UNKNOWN_KEY = "4120";

/** @param key default: the root user's */
export async function getsIn(
    emulator: RunningEmulator,
    certificate: ClientCertificate | undefined,
    key: Key = emulator,
): Promise<boolean> {
    const { endpoint, region, caPem } = emulator;
    const { accessKey, secretKey } = key;
    const now = (): Date => new Date(emulator.account.now());
    try {
        await createOutscaleApi({ endpoint, region, caPem, accessKey, secretKey, certificate }, { now }).call(
            "ReadAccessKeys",
            {},
        );
        return true;
    } catch (error) {
        if (isPermissionDenied(error)) return true;
        if (error instanceof OutscaleError && (error.status === 401 || error.message.includes(UNKNOWN_KEY)))
            return false;
        throw error;
    }
}

/** Makes a call as the root user would in the office. Throws if it is refused. */
export function callByHand(
    { account }: RunningEmulator,
    call: string,
    request: object,
    sourceAddress = OFFICE,
): void {
    const { status, body } = account.execute(call, request, { sourceAddress });
    if (status !== 200) throw new Error(`${call}: ${JSON.stringify(body)}`);
}

/** Creates an EIM user with a key that never expires. */
export function addUserByHand(emulator: RunningEmulator, UserName: string, sourceAddress = OFFICE): Key {
    callByHand(emulator, "CreateUser", { UserName }, sourceAddress);
    callByHand(emulator, "CreateAccessKey", { UserName }, sourceAddress);
    const { AccessKeyId = "", SecretKey = "" } = emulator.account.snapshot().keys.at(-1) ?? {};
    return { accessKey: AccessKeyId, secretKey: SecretKey };
}

/** Drops the connection of each call that would change the account, so that an update fails midway. */
export function dropChanges(getEmulator: () => RunningEmulator): Outage {
    return {
        begin: () =>
            Promise.resolve(getEmulator().faults.refuseConnection(({ call }) => !call.startsWith("Read"))),
        end: () =>
            Promise.resolve().then(() => {
                getEmulator().faults.reset();
            }),
    };
}
