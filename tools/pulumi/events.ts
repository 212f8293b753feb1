/** Collects the Pulumi engine's events into a report of the run, for tests and quickstarts. */
import type { EngineEvent, OpType } from "@pulumi/pulumi/automation";
import { removeRefused } from "../../provider/shared/text/log-entries";

/** A step in an operation on one resource. */
export interface ResourceEvent {
    /** `start` before the provider is called, then `done` or `failed`. */
    readonly phase: "start" | "done" | "failed";
    /** `create`, `update`, `replace`, `delete`, `same`, … */
    readonly operation: OpType;
    readonly urn: string;
    readonly type: string;
    /** The changed properties, if the provider reported them. */
    readonly changed: readonly string[];
}

export interface Diagnostic {
    readonly severity: "info" | "info#err" | "warning" | "error";
    readonly message: string;
    readonly urn?: string;
}

/** A violation that a policy pack reported. */
export interface Violation {
    readonly policy: string;
    /** `warning` if the policy is advisory. */
    readonly level: "warning" | "mandatory";
    /** The policy's description, followed by its message about the resource. */
    readonly message: string;
    readonly urn?: string;
}

/** The events of a run so far. */
export interface Report {
    /** The number of resources per operation, including `same`. Empty until the engine sends its summary. */
    changes: Readonly<Partial<Record<OpType, number>>>;
    readonly resources: ResourceEvent[];
    /** Log messages, without colours. The engine masks secrets in them. */
    readonly diagnostics: Diagnostic[];
    readonly violations: Violation[];
}

/** Adds an engine event to the report. Returns it as a `ResourceEvent` if it is about a resource. */
export function recordEvent(report: Report, event: EngineEvent): ResourceEvent | undefined {
    // Like the summary that Pulumi prints, the counts leave out reads.
    if (event.summaryEvent) {
        const { read: _read, discard: _discard, ...changes } = event.summaryEvent.resourceChanges;
        report.changes = changes;
    }
    const diagnostic = parseDiagnostic(event);
    if (diagnostic) report.diagnostics.push(diagnostic);
    const violation = parseViolation(event);
    if (violation) report.violations.push(violation);
    const resource = parseResourceEvent(event);
    if (resource) report.resources.push(resource);
    return resource;
}

function parseResourceEvent(event: EngineEvent): ResourceEvent | undefined {
    const phases = [
        ["start", event.resourcePreEvent],
        ["done", event.resOutputsEvent],
        ["failed", event.resOpFailedEvent],
    ] as const;
    for (const [phase, payload] of phases) {
        if (!payload) continue;
        const { op, urn, type, diffs } = payload.metadata;
        return { phase, operation: op, urn, type, changed: diffs ?? [] };
    }
    return undefined;
}

const SEVERITIES: readonly Diagnostic["severity"][] = ["info", "info#err", "warning", "error"];

function parseDiagnostic({ diagnosticEvent }: EngineEvent): Diagnostic | undefined {
    if (!diagnosticEvent || diagnosticEvent.ephemeral === true) return undefined;
    const { severity, message: rawMessage, urn } = diagnosticEvent;
    // The SDK's type has no `debug` severity, but the engine sends it. Drop those messages: they contain secrets.
    if (!SEVERITIES.includes(severity)) return undefined;
    const message = removeRefused(stripColours(rawMessage));
    // Tests and quickstarts put their plugins on PATH on purpose, so the engine's warning about that is noise.
    if (/^using pulumi-(resource|analyzer)-\S+ from \$PATH/.test(message)) return undefined;
    return { severity, message, ...(urn && { urn }) };
}

function parseViolation({ policyEvent }: EngineEvent): Violation | undefined {
    if (!policyEvent) return undefined;
    const { policyName: policy, enforcementLevel: level, message, resourceUrn: urn } = policyEvent;
    return { policy, level, message: stripColours(message), ...(urn && { urn }) };
}

/** Removes the engine's colour codes, such as `<{%reset%}>`, and surrounding blank lines. */
function stripColours(message: string): string {
    return message
        .replaceAll(/<\{%.*?%\}>/g, "")
        .trimEnd()
        .replace(/^\s*\n/, "");
}
