/** Refuses an address from the manual's samples as a way into a real account: nobody can call from it. */
import type { CheckFailure } from "../../engine/resource";
import { tryOrUndefined } from "../../shared/errors";
import { coversRange, isRange, parseRange } from "../../shared/ranges";
import { connectIfPossible } from "../binding/online";
import { loadAccountLocation, readStackSettings } from "../settings";
import type { ApiContext } from "./account-access";
import { nameArgument } from "../../shared/text/naming";

/** RFC 5737 and RFC 3849. */
const DOCUMENTATION_RANGES = ["192.0.2.0/24", "198.51.100.0/24", "203.0.113.0/24", "2001:db8::/32"];

/** @param ranges those of a rule that needs no certificate. The deployment checks what a preview does not know. */
export function findDocumentationFailures(
    property: string,
    ranges: unknown,
    context: ApiContext,
): readonly CheckFailure[] {
    const found = [ranges]
        .flat()
        .filter((range) => typeof range === "string")
        .find(
            (range) => isRange(range) && coversRange(DOCUMENTATION_RANGES.map(parseRange), parseRange(range)),
        );
    if (found === undefined || !isRealAccount(context)) return [];
    const reason = `${found} is reserved for documentation, so nobody could get into the account from there. In ${nameArgument(property)}, replace it with a fixed public address of your own.`;
    return [{ property, reason }];
}

/** A preview without credentials has no client, but its settings still name the endpoint. */
function isRealAccount(context: ApiContext): boolean {
    const { config = () => undefined } = context;
    // No deployment can run with settings that fail.
    const location =
        connectIfPossible(context) ?? tryOrUndefined(() => loadAccountLocation(readStackSettings(config)));
    return location !== undefined && /\.outscale\.(com|hk)\.?$/.test(new URL(location.endpoint).hostname);
}
