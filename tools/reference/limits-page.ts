/** Renders the reference page of the limits on input. */
import {
    formatLimit,
    LIMITS,
    MAX_DEPTH,
    MAX_TAGS,
    MAX_YAML_VALUES,
} from "../../provider/shared/input/limits";
import { renderTable } from "./markdown";

export function renderLimitsPage(): string {
    const rows = [
        ...Object.values(LIMITS).map((limit) => [limit.kind, formatLimit(limit)]),
        ["nesting in JSON and YAML", `${MAX_DEPTH} levels`],
        ["YAML with its aliases expanded", `${MAX_YAML_VALUES.toLocaleString("en-US")} values`],
        ["a sign-in page or a SAML response", `${MAX_TAGS.toLocaleString("en-US")} tags`],
    ];
    return [
        "# Limits and file formats",
        "Larger input is refused before it is parsed, and so is an endless pipe. One MB is 1,048,576 bytes. A service's limits on an argument are on [its component's page](README.md).",
        renderTable(["input", "limit"], rows),
        "",
    ].join("\n\n");
}
