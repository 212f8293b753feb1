/** Connects the real OUTSCALE client to an emulated account in this process, without HTTP. */
import { OutscaleAccount } from "../../../emulators/outscale/account";
import type { AccountState } from "../../../emulators/outscale/state/state";
import {
    createOutscaleApi,
    type ClientCertificate,
    type OutscaleApi,
    type Transport,
} from "../../../provider/outscale/api/client";
import { decodeCertificatePem } from "../../../provider/pki/x509/pem";

export type { AccountState };

export interface EmulatedAccount {
    readonly api: OutscaleApi;
    readonly snapshot: () => AccountState;
}

interface Caller {
    readonly sourceAddress?: string;
    readonly clientCertificate?: ClientCertificate;
    readonly trustedKey?: boolean;
}

/** An address for documentation (RFC 5737), which no real rule names. */
const DEFAULT_SOURCE_ADDRESS = "203.0.113.9";

/** Opens a copy of an account, or a new account with OUTSCALE's default rules. */
export function openAccount(
    state: AccountState | undefined,
    { sourceAddress = DEFAULT_SOURCE_ADDRESS, clientCertificate, trustedKey = false }: Caller,
): EmulatedAccount {
    const account = new OutscaleAccount();
    if (state !== undefined) account.restore(state);
    else if (trustedKey) {
        const seeded = account.snapshot();
        const trusted = { IsFromCockpit: true, ExpirationDate: account.now() + 30 * 86_400_000 };
        account.restore({ ...seeded, keys: seeded.keys.map((key) => ({ ...key, ...trusted })) });
    }
    const transport: Transport = {
        send({ call, body, headers }, { certificate }) {
            const response = account.execute(call, JSON.parse(body), {
                sourceAddress,
                accessKey: /Credential=(\w+)\//.exec(headers.Authorization ?? "")?.[1],
                certificate: certificate && decodeCertificatePem(certificate.certificatePem),
            });
            return Promise.resolve({ status: response.status, body: JSON.stringify(response.body) });
        },
    };
    const { accessKey, region } = account;
    const secretKey = account.findSecretKey(accessKey) ?? "";
    const settings = { accessKey, secretKey, region, endpoint: "https://outscale.invalid/api/v1" };
    const api = createOutscaleApi(
        { ...settings, ...(clientCertificate && { certificate: clientCertificate }) },
        { transport, sleep: () => Promise.resolve() },
    );
    return { api, snapshot: () => account.snapshot() };
}
