/** What a person does in Cockpit, OUTSCALE's web console, which no access rule or call stands in for. */
import type { AccountState, OutscaleAccount } from "../../../emulators/outscale";
import { newAccessKey, newSecretKey } from "../../../emulators/outscale/formats";

/** Makes a trusted key that lasts 60 days. */
export function makeKeyInCockpit(account: OutscaleAccount, UserName: string | null = null) {
    const [state, now] = [account.snapshot(), account.now()];
    const key = {
        AccessKeyId: newAccessKey(),
        SecretKey: newSecretKey(),
        UserName,
        State: "ACTIVE",
        Tag: null,
        CreationDate: now,
        LastModificationDate: now,
        ExpirationDate: now + 60 * 86_400_000,
        IsFromCockpit: true,
    } as const;
    account.restore({ ...state, keys: [...state.keys, key] });
    return { accessKey: key.AccessKeyId, secretKey: key.SecretKey };
}

export function changeKeyInCockpit(
    account: OutscaleAccount,
    id: string,
    change: Partial<AccountState["keys"][number]>,
): void {
    const state = account.snapshot();
    account.restore({
        ...state,
        keys: state.keys.map((key) => (key.AccessKeyId === id ? { ...key, ...change } : key)),
    });
}

/** Turns the secure mode on with the trusted session that it needs, or both off. */
export function setModeInCockpit(account: OutscaleAccount, isOn: boolean): void {
    const policy = {
        MaxAccessKeyExpirationSeconds: 90 * 86_400,
        RequireTrustedEnv: isOn,
        ...(isOn && { RequireTrustedEnvSecureMode: true }),
    };
    account.restore({ ...account.snapshot(), policy });
}

/** Asks the account whether a caller may list its machines. */
export function canCall(
    account: OutscaleAccount,
    sourceAddress: string,
    accessKey?: string,
    certificate?: Buffer,
): boolean {
    return account.execute("ReadVms", {}, { sourceAddress, accessKey, certificate }).status === 200;
}
