/** Defines the defaults and limits of SshKeyRotation's arguments. */
import { z } from "zod";
import { HOUR_MS, parseDuration, tryParseDuration } from "../../../provider/shared/duration";
import { collectFailures } from "../../../provider/shared/invalid-args";
import { buildAuthorizedKeysDocument } from "../../../workloads/ssh/scripts/document";
import { kmsKeyArnField, topicArnField } from "../../shared/arguments/aws-fields";
import { protectField, parsedText, textField } from "../../shared/arguments/fields";
import { ifKnown, isGiven, knownEntries, refuseIf, rule } from "../../shared/arguments/rules";
import { schemaFor } from "../../shared/arguments/schema";
import { isDeferred } from "../../shared/arguments/type-guards";
import { checkVpc, createNameRule, createWorkerFields, rolesField } from "../worker-arguments";
import type { RotationAlarmsArgs, SshKeyRotationArgs } from "./args";
import { MAX_FILTER_PATTERN_LENGTH, buildUnexpectedReadPattern } from "./patterns";
import { parseRotationSchedule } from "./schedule";
import { spellArgument } from "../../../provider/shared/text/naming";

/** The SSM document has the rules for the user and the options. */
const buildDocument = (setting: { user?: string; keyOptions?: string }): string =>
    buildAuthorizedKeysDocument({ user: "any", marker: "any", ...setting });

/** @param given the program's arguments, which show whether a value is plain */
export const createRotationSchema = (name: string, given: SshKeyRotationArgs) =>
    schemaFor<SshKeyRotationArgs>()
        .fields({
            user: parsedText((user) => buildDocument({ user })),
            ...createWorkerFields("have the new key"),
            schedule: textField(
                (text) => parseRotationSchedule(text) !== undefined,
                'Invalid schedule for Secrets Manager, or one that never occurs. Use the form "rate(30 days)", or "cron(0 3 1 * ? *)", whose fields are 0, hours, days of the month, months, weekdays and *, with ? for one of the two day fields.',
            ).default("rate(30 days)"),
            window: textField(/^[1-9]\d?h$/, 'Use whole hours, for example "3h".'),
            rotateImmediately: z.boolean().default(true),
            overlap: textField(
                (text) => (tryParseDuration(text) ?? 0) >= parseDuration("5m"),
                'Clients that have just read the key would be locked out. Use a duration of at least 5 minutes, for example "1d".',
            ),
            keyType: z.string().default("ed25519"),
            keyOptions: textField(
                (keyOptions) => collectFailures(() => buildDocument({ keyOptions })).length === 0,
                "Give options of sshd's authorized_keys such as restrict,pty, in one line of ASCII without braces.",
            ).default("restrict,pty"),
            readers: rolesField,
            kmsKeyArn: kmsKeyArnField,
            alarms: schemaFor<RotationAlarmsArgs>().fields({
                topicArn: topicArnField,
                trailLogGroup: textField(
                    /^[\w./#-]{1,512}$/,
                    "Not a log group name. Use logGroup.name, not the ARN.",
                ),
            }),
            protect: protectField,
        })
        .check(
            createNameRule(name, 40),
            rule(({ vpc, address }, refuse) => {
                checkVpc(refuse, vpc, address === "private");
            }),
            rule((args, refuse) => {
                const { shortest = 0, longestWindow = 0 } = parseRotationSchedule(args.schedule) ?? {};
                const readMs = (key: "window" | "overlap"): number =>
                    tryParseDuration(ifKnown(args, key) ?? "") ?? 0;
                if (shortest < 4 * HOUR_MS)
                    refuse(
                        "schedule",
                        `Secrets Manager rotates a secret at most every 4 hours, but two rotations in this schedule are ${shortest / HOUR_MS} h apart. Leave at least 4 hours between them.`,
                    );
                if (readMs("window") > longestWindow)
                    refuse(
                        "window",
                        `A window must end on the day it starts, and before the next window starts. Use whole hours, at most "${longestWindow / HOUR_MS}h" with this schedule.`,
                    );
                if (readMs("overlap") > shortest)
                    refuse(
                        "overlap",
                        `Keys would pile up on the workers: with this schedule, the next key comes after ${shortest / HOUR_MS} h. Use an overlap of at most that time, or a schedule with longer intervals.`,
                    );
            }),
            refuseIf(
                ({ keyOptions }) => isDeferred(given.keyOptions) && /^[ ,]*$/.test(keyOptions),
                "keyOptions",
                'The output is empty, which would remove every restriction. If that is intended, give "" as a plain value.',
            ),
            refuseIf(
                ({ alarms, readers }) => {
                    if (alarms === undefined || !isGiven(alarms, "trailLogGroup")) return false;
                    // The filter lists the secret (up to 55 characters), the function's role (53) and all readers.
                    const roles = ["x".repeat(53), ...knownEntries(readers).map(([, role]) => role)];
                    return (
                        buildUnexpectedReadPattern("x".repeat(55), roles).length > MAX_FILTER_PATTERN_LENGTH
                    );
                },
                "alarms.trailLogGroup",
                `The alarm's log filter lists all readers, and would be longer than CloudWatch allows. Use fewer readers, or remove ${spellArgument("trailLogGroup")}.`,
            ),
        );
