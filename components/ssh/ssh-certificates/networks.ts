/** Converts `sourceAddresses` to networks as sshd takes them. */
import { getNetworkAddress, isRange } from "../../../provider/shared/ranges";

/** Clears the host bits, so `10.1.2.3/8` becomes `10.0.0.0/8`. sshd rejects certificates that have host bits set. */
export function listNetworks(sourceAddresses: readonly string[]): string[] {
    return sourceAddresses.map((text) => {
        const [, prefix] = text.split("/");
        return prefix === undefined || !isRange(text) ? text : `${getNetworkAddress(text)}/${prefix}`;
    });
}
