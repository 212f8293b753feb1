/** Reads `keyOptions` as sshd reads the options in `authorized_keys`. Source: auth-options.c of OpenSSH. */
import { suggestName } from "../../../provider/shared/text/suggest-name";
import { parseFromOption, type Origin } from "./from-option";

export interface KeyOptions {
    /** From where the key logs in. Empty if there are problems. */
    readonly origins: readonly Origin[];
    readonly hasForcedCommand: boolean;
    /** The earliest `expiry-time`, ISO 8601. A time without a zone is the worker's local time, and is taken as UTC. */
    readonly expiresAt: string | undefined;
    /** The names that OpenSSH does not have today, and that are not close to one of its own. A later release may. */
    readonly unknownNames: readonly string[];
    /** The features that a later `restrict` turns off again. */
    readonly cancelled: readonly string[];
    /** Why sshd admits nobody with the key, each with its remedy. */
    readonly problems: readonly string[];
    readonly warnings: readonly string[];
}

interface Option {
    /** In lower case. */
    readonly name: string;
    /** The text between the quotes. Undefined for a flag. */
    readonly value: string | undefined;
}

/** What a session may do, unless `restrict` or `no-…` forbids it. */
const FEATURES = ["pty", "port-forwarding", "agent-forwarding", "x11-forwarding", "user-rc"];
const FLAGS = [
    "restrict",
    ...[...FEATURES, "touch-required", "verify-required"].flatMap((name) => [name, `no-${name}`]),
];
const CERTIFICATE_OPTIONS = ["cert-authority", "principals"];
const SINGLE_OPTIONS = ["from", "command"];

/** The options that take a value. Without `isValid`, any text will do. */
const VALUE_FORMATS = new Map<string, { example: string; isValid?: (value: string) => boolean }>([
    ["from", { example: "10.0.0.0/8,192.0.2.7" }],
    ["command", { example: "/usr/local/bin/backup" }],
    ["expiry-time", { example: "20351231", isValid: (value) => parseExpiryTime(value) !== undefined }],
    ["environment", { example: "NAME=value", isValid: (value) => /^\w+=/.test(value) }],
    ["permitopen", { example: "db:5432", isValid: isHostAndPort }],
    [
        "permitlisten",
        { example: "8080", isValid: (value) => isHostAndPort(value.includes(":") ? value : `*:${value}`) },
    ],
    ["tunnel", { example: "0", isValid: (value) => /^(any| *\+?\d+)$/i.test(value) }],
]);
const KNOWN_NAMES = [...FLAGS, ...CERTIFICATE_OPTIONS, ...VALUE_FORMATS.keys()];

export function parseKeyOptions(keyOptions: string): KeyOptions {
    const { options, rest } = splitOptions(keyOptions.trim());
    const listValues = (wanted: string): string[] =>
        options.flatMap(({ name, value }) => (name === wanted && value !== undefined ? value : []));
    const from = parseFromOption(listValues("from")[0] ?? "*");
    const problems = [
        ...options.flatMap((option) => findProblem(option) ?? []),
        ...SINGLE_OPTIONS.filter((name) => listValues(name).length > 1).map(
            (name) => `${name}= may appear only once. Join the values in one.`,
        ),
        ...from.problems,
        ...(rest === ""
            ? []
            : [
                  `sshd cannot read '${rest}'. Put values in double quotes, and separate options by commas without spaces, as in restrict,from="10.0.0.0/8".`,
              ]),
    ];
    const names = new Set(options.map(({ name }) => name));
    const findLast = (wanted: string): number => options.findLastIndex(({ name }) => name === wanted);
    const expiries = listValues("expiry-time").flatMap((value) => parseExpiryTime(value) ?? []);
    return {
        origins: problems.length === 0 ? from.origins : [],
        hasForcedCommand: names.has("command"),
        expiresAt: expiries.sort()[0],
        unknownNames: [...names].filter((name) => suggestName(name, KNOWN_NAMES) === undefined).sort(),
        cancelled: FEATURES.filter(
            (feature) => names.has(feature) && findLast(feature) < findLast("restrict"),
        ),
        problems,
        warnings: from.warnings,
    };
}

/** `rest` is the text from the first malformed option on. Spare commas are allowed, and `\"` is the only escape. */
function splitOptions(text: string): { options: readonly Option[]; rest: string } {
    const matches = [...text.matchAll(/(?:([a-z][\w-]*)(?:="((?:\\"|\\(?!")|[^"\\])*)")?)?(?:,|$)/giy)];
    return {
        options: matches.flatMap(([, name, value]) =>
            name === undefined ? [] : { name: name.toLowerCase(), value },
        ),
        rest: text.slice(matches.map(([match]) => match).join("").length),
    };
}

function findProblem({ name, value }: Option): string | undefined {
    if (CERTIFICATE_OPTIONS.includes(name))
        return `${name} is for certificates, and stops a plain key from working. Remove it, or use SshCertificates.`;
    if (FLAGS.includes(name))
        return value === undefined ? undefined : `${name} takes no value. Remove the value.`;
    const format = VALUE_FORMATS.get(name);
    if (format === undefined) {
        const suggestion = suggestName(name, KNOWN_NAMES);
        return suggestion && `sshd has no option "${name}". Did you mean "${suggestion}"?`;
    }
    if (value !== undefined && (format.isValid?.(value) ?? true)) return undefined;
    return `${name} has no valid value. Use the form ${name}="${format.example}".`;
}

/** Parses YYYYMMDD[HHMM[SS]][Z]. Like sshd, it takes the 31st of a shorter month for a day of the next one. */
function parseExpiryTime(text: string): string | undefined {
    const match = /^(\d{4})(\d\d)(\d\d)(?:(\d\d)(\d\d)(\d\d)?)?(?:Z|UTC)?$/i.exec(text);
    if (match === null) return undefined;
    const [, year, month, day, hour = "00", minute = "00", second = "00"] = match;
    const time = Date.parse(`${year}-${month}-${day}T${hour}:${minute}:00Z`) + Number(second) * 1_000;
    return time > 0 && Number(hour) < 24 && Number(second) <= 61 ? new Date(time).toISOString() : undefined;
}

/** The port may also be `*`, or the name of a service, which only the worker can look up. */
function isHostAndPort(text: string): boolean {
    const port = /^(?:\[[^\]]*\]|[^:/[][^:/]*|)[:/](\*|[\w+-]+)$/.exec(text)?.[1];
    return port !== undefined && (/[a-z*]/i.test(port) || (Number(port) >= 1 && Number(port) <= 65_535));
}

/** Lists what a session may do. As in sshd, a later flag overrides an earlier one. */
export function listPermissions(keyOptions: string): string[] {
    const { options } = splitOptions(keyOptions.trim());
    const features = FEATURES.filter((feature) => {
        const last = options.findLast(({ name }) => ["restrict", feature, `no-${feature}`].includes(name));
        return (last?.name ?? feature) === feature;
    });
    const listValues = (wanted: string): string[] =>
        options.filter(({ name }) => name === wanted).map(({ value = "" }) => `${wanted}="${value}"`);
    const limits = [
        ...(features.includes("port-forwarding") ? ["permitopen", "permitlisten"] : []),
        "command",
    ];
    return [
        ...features,
        ...limits.flatMap((name) => (listValues(name).length === 0 ? `${name}="*"` : listValues(name))),
    ];
}
