/** Words the stop of an update whose state differs from the service, with the command that mends it (docs/adr/0003). */
import { listStackNames, parseUrn } from "../../engine/engine-names";
import { PortcullisError } from "../errors";
import { joinNames } from "./join-names";
import { shellQuote } from "./shell-quote";

export interface StaleGrant {
    readonly urn: string;
    /** Those that the service has otherwise. None if the object is gone. */
    readonly properties: readonly string[];
    /** Its provider's URN, if the state has that provider's credentials, which may have expired. */
    readonly provider?: string | undefined;
}

/** An object that exists, and that the state lacks. */
export interface Leftover {
    readonly child: string;
    readonly remove: string;
}

/** @param stack its full name. With `--yes`, the command must not depend on which stack is selected. */
export function disagreementError(
    component: string,
    stack: string,
    stale: readonly StaleGrant[],
    leftovers: readonly Leftover[],
): PortcullisError {
    const facts = [
        ...leftovers.map(({ child }) => `${child} was created, but is not in the state.`),
        ...stale.map(({ urn, properties }) => {
            const { name } = parseUrn(urn);
            return properties.length === 0
                ? `${name} was deleted, but is still in the state.`
                : `${name} did not match the state in ${joinNames(properties)}.`;
        }),
    ];
    const select = (urns: readonly string[]): string =>
        [
            `--yes --stack ${shellQuote(listStackNames(stack).at(-1) ?? stack)}`,
            ...[...new Set(urns)].map((urn) => `--target ${shellQuote(urn)}`),
        ].join(" ");
    const providers = stale.flatMap(({ provider }) => provider ?? []);
    // With the program, a targeted refresh stores its target twice if a component depends on it (Pulumi 3.281).
    const commands = [
        ...leftovers.map(({ remove }) => remove),
        ...(providers.length > 0 ? [`pulumi up ${select(providers)}`] : []),
        ...(stale.length > 0
            ? [`pulumi refresh --run-program=false ${select(stale.map(({ urn }) => urn))}`]
            : []),
    ];
    const credentials = leftovers.length > 0 ? " with the stack's credentials" : "";
    return new PortcullisError({
        code: "InvalidConfiguration",
        problem:
            [
                `An update of "${component}" failed or was cut short while it wrote to the service:`,
                ...facts,
            ].join("\n  ") + "\n",
        remedy: [
            `Run this command${credentials}, which touches nothing else, and then repeat the update:`,
            `  ${commands.join(" && ")}`,
            ...(commands.some((each) => each.startsWith("bao "))
                ? ["With HashiCorp's Vault, type `vault` for `bao`."]
                : []),
        ].join("\n"),
    });
}
