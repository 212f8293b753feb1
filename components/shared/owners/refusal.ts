/** Words the refusal of objects that other resources hold, with the commands that release them. */
import { parseUrn } from "../../../provider/engine/engine-names";
import type { Holding } from "../../../provider/engine/stack-export";
import { PortcullisError } from "../../../provider/shared/errors";
import { shellQuote } from "../../../provider/shared/text/shell-quote";
import type { DeployedContext } from "../labels";

const RETAIN = `(.deployment.resources[] | select(.urn | IN($ARGS.positional[]))) += {"retainOnDelete": true, "protect": false}`;

export function heldError(
    { kind, name }: DeployedContext,
    holders: ReadonlyMap<string, Holding>,
): PortcullisError {
    const sorted = [...holders].sort(([, a], [, b]) => b.position - a.position);
    // A role's other policies would be detached if their resources were removed with it.
    const urns = [...new Set(sorted.flatMap(([urn, { policies }]) => [urn, ...policies]))].map(shellQuote);
    const others = sorted.flatMap(([, { dependents, policies }]) => [...dependents, ...policies]);
    // `state delete` refuses a resource that has dependents, or drops those too.
    const commands = others.every((urn) => holders.has(urn))
        ? sorted.map(([urn]) => `pulumi state delete --force --yes ${shellQuote(urn)}`)
        : [
              `pulumi stack export | jq '${RETAIN}' --args ${urns.join(" ")} > released.json`,
              "pulumi stack import --file released.json && rm released.json",
          ];
    const names = [...holders.keys()]
        .sort()
        .map(parseUrn)
        .map((each) => `  - ${each.name} (${each.types.replace(/.*\$/, "")})\n`);
    return new PortcullisError({
        code: "InvalidConfiguration",
        problem: `${kind} "${name}" is refused, because other resources of this stack hold its objects, and would delete them when they are removed:\n${names.join("")}`,
        remedy: `If you renamed or moved the component, give it the option \`aliases\`. If it is for another account or Vault, give it the option \`providers\`. Otherwise, remove these resources from the program, and release their objects. This changes only the stack's state:\n  ${commands.join("\n  ")}\nThen run \`pulumi up\` again.`,
    });
}
