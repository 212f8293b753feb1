/** Recognizes the rules and CAs of an AccountMfa by their default descriptions, `<project>/<stack> <resource>`. */

/** Returns whether a description is that of a rule or a CA in the same component and stack as this CA. */
export function isSiblingDescription(
    ca: { readonly description: string; readonly plan?: string | undefined },
    description: string,
): boolean {
    const end = ca.plan === undefined ? -1 : ca.description.indexOf(` ${ca.plan}-ca-`);
    const prefix = `${ca.description.slice(0, end)} ${ca.plan ?? ""}-`;
    return (
        end > 0 &&
        description.startsWith(prefix) &&
        /^(ca-|rule-|backup-rule$)/.test(description.slice(prefix.length))
    );
}
