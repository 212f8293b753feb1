/** Answers a test's question "does this caller get in?", and refuses a question that has no clear answer. */
import type { ComponentAccess } from "../../provider/read-access";
import { admitsCaller, type Caller } from "../../provider/shared/access/admits";
import { listValues, type Gate } from "../../provider/shared/access/gate";
import { invalidInput } from "../../provider/shared/errors";
import { isRange } from "../../provider/shared/ranges";
import { joinNames } from "../../provider/shared/text/join-names";
import { ACCOUNT_ID } from "./services/aws";

export interface Question {
    readonly component: string;
    readonly caller: Caller;
    readonly gate: string | undefined;
    readonly at: Date | string;
}

export function decideAdmission(components: readonly ComponentAccess[], question: Question): boolean {
    const { component, caller, at } = question;
    validateCaller(caller);
    const gate = chooseGate(listGates(components, component), question);
    const answer = admitsCaller(gate, expandSigningKey(caller, gate), parseTime(at));
    if (answer !== undefined) return answer;
    throw invalidInput(
        undefined,
        `Access to "${component}" depends on values that the mocks do not know: ${joinNames(gate.unknown ?? [])}.`,
        "Return them from the option `mocks`.",
    );
}

function parseTime(at: Date | string): Date {
    const time = new Date(at);
    if (!Number.isNaN(time.getTime())) return time;
    throw invalidInput("at", "This is not a date.", 'Give a Date, or a string such as "2027-03-01".');
}

/** Tables print only the start of a SAML signing key's id, and that is what a test knows. */
function expandSigningKey(caller: Caller, { entries }: Gate): Caller {
    const { signingKey = "" } = caller;
    if (signingKey === "") return caller;
    const ids = entries.flatMap(({ conditions }) => listValues(conditions.signingKey));
    return { ...caller, signingKey: ids.find((id) => id.startsWith(signingKey)) ?? signingKey };
}

/** Tests in JavaScript can pass anything, such as an output that was not awaited. */
function validateCaller(caller: Readonly<Record<string, unknown>>): void {
    const entries = Object.entries(caller);
    if (entries.length === 0)
        throw invalidInput(
            "caller",
            "The caller has no attributes.",
            'Give one, such as { subject: "ada" }.',
        );
    for (const [name, value] of entries) {
        if (typeof value !== "string")
            throw invalidInput(
                name,
                "The attribute is not a string.",
                "Give a plain string, or leave it out.",
            );
        if (name === "address" && !isRange(value))
            throw invalidInput(name, `"${value}" is not an IP address.`, "Give an address or a CIDR range.");
        // A role's bare name would get the answer false, and a test that expects this would prove nothing.
        if (name === "caller" && !value.startsWith("arn:"))
            throw invalidInput(
                name,
                `"${value}" is not an ARN.`,
                `Give the role's ARN, such as "arn:aws:iam::${ACCOUNT_ID}:role/${value}".`,
            );
        if (name === "role" && value.startsWith("arn:"))
            throw invalidInput(name, `"${value}" is an ARN.`, "Give the role's name, as in `roles`.");
    }
}

/** Components of different classes can have the same name. Their gates' ids then start with the class. */
function listGates(components: readonly ComponentAccess[], name: string): readonly Gate[] {
    const withGates = components.filter(({ access }) => access.gates.length > 0);
    const named = withGates.filter((component) => component.name === name);
    if (named.length === 0) {
        const names = [...new Set(withGates.map((component) => `"${component.name}"`))];
        const remedy =
            names.length === 0 ? "Declare one in the program." : `Use one of: ${names.join(", ")}.`;
        throw invalidInput("component", `The stack has no component "${name}" that controls access.`, remedy);
    }
    return named.flatMap(({ type, access }) =>
        access.gates.map((gate) => (named.length === 1 ? gate : { ...gate, id: `${type}.${gate.id}` })),
    );
}

function chooseGate(gates: readonly Gate[], { component, caller, gate: id }: Question): Gate {
    const named = gates.filter((gate) => id === undefined || gate.id === id);
    if (named.length === 0)
        throw invalidInput("gate", `"${component}" has no gate "${String(id)}".`, describeGates(gates));
    const attributes = Object.keys(caller);
    const fitting = named.filter((gate) => canAnswer(gate, attributes));
    const [gate, ...others] = fitting;
    const quoted = joinNames(attributes.map((name) => `\`${name}\``));
    if (gate === undefined) {
        const subject =
            id === undefined ? `No gate of "${component}" checks` : `The gate "${id}" does not check`;
        throw invalidInput("caller", `${subject} ${quoted}.`, describeGates(gates));
    }
    if (others.length === 0) return gate;
    throw invalidInput(
        "gate",
        `Several gates of "${component}" check ${quoted}: ${joinNames(fitting.map((each) => `"${each.id}"`))}.`,
        `Name one, as in admits("${component}", caller, { gate: "${gate.id}" }).`,
    );
}

/** A gate that could restrict addresses, and does not, still answers for a caller who also presents something else. */
function canAnswer(gate: Gate, attributes: readonly string[]): boolean {
    const checked = listAttributes(gate);
    const allowsAddress = attributes.length > 1 && gate.protectBy?.includes("address") === true;
    return attributes.every((name) => checked.includes(name) || (name === "address" && allowsAddress));
}

function describeGates(gates: readonly Gate[]): string {
    const lines = gates.map(
        (gate) => `\n  ${gate.id}: ${listAttributes(gate).join(", ") || "(admits nobody)"}`,
    );
    return `Use one of these gates, and only its attributes:${lines.join("")}`;
}

function listAttributes({ entries, protectBy = [] }: Gate): readonly string[] {
    const checked = entries
        .flatMap(({ conditions, role }) => [...Object.keys(conditions), ...(role?.rights ? ["policy"] : [])])
        .map((name) => (name === "excludedAddresses" ? "address" : name));
    // Without entries, any answer is false. With them, an attribute that none checks would be ignored.
    return [...new Set(entries.length === 0 ? protectBy : checked)].sort();
}
