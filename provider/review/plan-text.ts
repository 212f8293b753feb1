/** Takes apart what `pulumi preview --json` prints: one plan, the engine's events line by line, or both. */
import { toList, toProperties, toText, type Properties } from "../shared/grants/stack";
import { tryParseJson, withoutByteOrderMark } from "../shared/json";

export interface PlanMessage {
    readonly severity: string;
    readonly text: string;
    readonly urn: string;
}

export interface Step {
    readonly op: string;
    readonly urn: string;
    readonly oldState?: Properties | undefined;
    readonly newState?: Properties | undefined;
    /** The inputs that differ. Empty if the provider does not tell. */
    readonly changed: readonly string[];
}

export interface Plan {
    readonly steps: readonly Step[];
    readonly messages: readonly PlanMessage[];
    readonly violations: readonly Properties[];
    /** The number of resources by operation. Undefined if the plan has no end. */
    readonly summary: Properties | undefined;
    /** The stack's last step, with its outputs. Only the events have it. */
    readonly stackStep?: Step | undefined;
}

/** Returns undefined unless the text has a plan, events, or only an error of Pulumi's. */
export function parsePlanText(text: string): Plan | undefined {
    const whole = tryParseJson(text);
    const { values, errors } = whole === undefined ? splitText(text) : { values: [whole], errors: [] };
    const objects = values.map(toProperties);
    const plans = objects.filter(
        (each) => "steps" in each || "changeSummary" in each || "diagnostics" in each,
    );
    const events = objects.filter((each) => "sequence" in each);
    const isOnlyError =
        errors.length > 0 && !/^.{0,80}(Previewing|Updating|Refreshing|Destroying) .*\(/m.test(text);
    const runs = events.filter((event) => "preludeEvent" in event);
    if (plans.length > 1 || runs.length > 1 || (plans.length + events.length === 0 && !isOnlyError))
        return undefined;
    const [fromEvents, [plan]] = [readEvents(events), plans];
    const found = plan === undefined ? fromEvents : readPlan(plan, fromEvents);
    return { ...found, messages: [...found.messages, ...errors] };
}

/** Standard error may have been written to the same place. Only its errors are kept. */
function splitText(text: string) {
    const lines = withoutByteOrderMark(text).split(/\r?\n/);
    const values: unknown[] = lines.filter((line) => line.startsWith('{"')).map(tryParseJson);
    const [start, end] = [lines.indexOf("{"), lines.lastIndexOf("}")];
    if (start >= 0) values.push(tryParseJson(lines.slice(start, end + 1).join("\n")));
    const errors = (lines.join("\n").match(/^error: .*(\n +\S.*)*/gm) ?? []).map((message) =>
        toMessage({ message, severity: "error" }),
    );
    return { values, errors };
}

function readPlan({ steps, diagnostics, policyViolations, changeSummary }: Properties, events: Plan): Plan {
    return {
        steps: toList(steps).map(toStep),
        messages: toList(diagnostics).map(toMessage),
        violations:
            policyViolations === undefined ? events.violations : toList(policyViolations).map(toProperties),
        summary: changeSummary === undefined ? undefined : toProperties(changeSummary),
        stackStep: events.stackStep,
    };
}

export function readEvents(events: readonly object[]): Plan {
    const list = (kind: string): Properties[] =>
        events.flatMap((event) => toList(toProperties(event)[kind])).map(toProperties);
    const listSteps = (kind: string): Step[] => list(kind).map(({ metadata }) => toStep(metadata));
    const summary = list("summaryEvent").at(-1);
    return {
        steps: listSteps("resourcePreEvent"),
        messages: list("diagnosticEvent")
            .filter(({ ephemeral, severity }) => ephemeral !== true && severity !== "debug")
            .map(toMessage),
        violations: list("policyEvent"),
        summary: summary && toProperties(summary.resourceChanges),
        stackStep: listSteps("resOutputsEvent").findLast(
            ({ urn, op }) => op !== "refresh" && urn.includes("::pulumi:pulumi:Stack::"),
        ),
    };
}

/** The plan and the events have other names for the same parts. */
function toStep(value: unknown): Step {
    const {
        op,
        urn,
        old,
        oldState = old,
        new: next,
        newState = next,
        diffs,
        diffReasons = diffs,
        detailedDiff,
    } = toProperties(value);
    const paths = [...toList(diffReasons).map(toText), ...Object.keys(toProperties(detailedDiff))];
    return {
        op: toText(op),
        urn: toText(urn),
        oldState: oldState ? toProperties(oldState) : undefined,
        newState: newState ? toProperties(newState) : undefined,
        changed: paths.map((path) => path.replace(/[.[].*/, "")),
    };
}

function toMessage(value: unknown): PlanMessage {
    const { severity, message, urn } = toProperties(value);
    const text = removeColorCodes(toText(message)).replace(/^(error|warning|info): /, "");
    return { severity: toText(severity), text: text.trimEnd(), urn: toText(urn) };
}

/** Removes the engine's colour codes, such as `<{%reset%}>`, and a terminal's. */
export function removeColorCodes(message: string): string {
    return message.replaceAll(/<\{%.*?%\}>|\u001b\[[\d;]*m/g, "");
}
