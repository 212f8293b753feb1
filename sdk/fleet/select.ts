/** Selects a fleet's accounts by name patterns, for the option `--only`. */
import { PortcullisError } from "../../provider/shared/errors";
import { compileWildcards } from "../../provider/shared/text/wildcards";
import type { FleetAccount } from "./fleet";
import { joinNamesTruncated } from "../../provider/shared/text/join-names";

/**
 * Returns the accounts whose name matches any pattern, in the fleet's order, or all accounts if there is no pattern. In
 * a pattern, `*` matches any characters and `?` matches one character.
 * @throws PortcullisError (InvalidInput) if a pattern matches no account.
 */
export function selectAccounts(
    accounts: readonly FleetAccount[],
    patterns: readonly string[] = [],
): readonly FleetAccount[] {
    if (patterns.length === 0) return accounts;
    const matchers = patterns.map((pattern) => ({ pattern, regExp: compileWildcards(pattern) }));
    const unmatched = matchers.find(({ regExp }) => !accounts.some(({ name }) => regExp.test(name)));
    if (unmatched !== undefined) {
        throw new PortcullisError({
            code: "InvalidInput",
            property: "only",
            problem: `No account matches "${unmatched.pattern}".`,
            remedy: `Give --only names from the fleet file (${joinNamesTruncated(
                accounts.map(({ name }) => name),
                5,
            )}); * and ? are wildcards.`,
        });
    }
    return accounts.filter(({ name }) => matchers.some(({ regExp }) => regExp.test(name)));
}
