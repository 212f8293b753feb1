/** Words the refusal of objects that other resources hold, with the commands that release them (docs/adr/0081). */
import { PortcullisError } from "../shared/errors";
import { shellQuote } from "../shared/text/shell-quote";
import { parseUrn } from "./engine-names";
import type { Holding } from "./state/stack-export";
import { quoteArgument } from "../shared/text/naming";

const RETAIN = `(.deployment.resources[] | select(.urn | IN($ARGS.positional[]))) += {"retainOnDelete": true, "protect": false}`;

export function heldByOthersError(
    { kind, name }: Readonly<Record<"kind" | "name", string>>,
    holders: ReadonlyMap<string, Holding>,
): PortcullisError {
    return new PortcullisError({
        code: "InvalidConfiguration",
        problem: `${kind} "${name}" is refused, because other resources of this stack hold its objects or their policies, and would delete them when they are removed:\n${listNames([...holders.keys()])}`,
        remedy: `If you renamed or moved the component, give it the option ${quoteArgument("aliases")}. If it is for another account or Vault, give it the option ${quoteArgument("providers")}. Otherwise, remove these resources from the program, and release their objects. ${formatCommands(listReleaseCommands(holders))}`,
    });
}

/** Returns the commands after which Pulumi deletes none of these objects. */
export function listReleaseCommands(holders: ReadonlyMap<string, Holding>): readonly string[] {
    const sorted = [...holders].sort(([, a], [, b]) => b.position - a.position);
    const urns = sorted.map(([urn]) => urn);
    // `state delete` refuses a resource that has dependents, or drops those too.
    return sorted.every(([, { dependents }]) => dependents.every((urn) => holders.has(urn)))
        ? urns.map((urn) => `pulumi state delete --force --yes ${shellQuote(urn)}`)
        : listRetainCommands(urns);
}

/** As `heldByOthersError`, for a single object, where the holder's dependents are not known. */
export function heldObjectError(id: string, urns: readonly string[]): PortcullisError {
    return new PortcullisError({
        code: "InvalidConfiguration",
        problem: `Refused to take over ${id}, because another resource of this stack holds it, and would delete it when it is removed:\n${listNames(urns)}`,
        remedy: `Remove that resource from the program, and release its object. ${formatCommands(listRetainCommands(urns))}`,
    });
}

function listRetainCommands(urns: readonly string[]): readonly string[] {
    return [
        `pulumi stack export | jq '${RETAIN}' --args ${urns.map(shellQuote).join(" ")} > released.json`,
        "pulumi stack import --file released.json && rm released.json",
    ];
}

function formatCommands(commands: readonly string[]): string {
    return `This changes only the stack's state:\n  ${commands.join("\n  ")}\nThen run \`pulumi up --refresh\`.`;
}

function listNames(urns: readonly string[]): string {
    const resources = [...urns].sort().map(parseUrn);
    return resources.map(({ name, types }) => `  - ${name} (${types.replace(/.*\$/, "")})\n`).join("");
}
