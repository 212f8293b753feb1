/** Converts the checked arguments of SshKeyRotation to what its function and its schedules take. */
import { parseDuration } from "../../../provider/shared/duration";
import type { Settings } from "../../shared/arguments/schema";
import type { SshKeyRotationArgs } from "./args";
import { parseRotationSchedule } from "./schedule";
import type { createRotationSchema } from "./schema";

export type RotationConfig = ReturnType<typeof resolveRotationConfig>;

export function resolveRotationConfig(args: Settings<SshKeyRotationArgs, typeof createRotationSchema>) {
    const { overlap = "1d", reconcileEvery, ...others } = args;
    const shortestGapMs = parseRotationSchedule(args.schedule)?.shortest ?? Infinity;
    return {
        ...others,
        // Only the default can be longer than the gap: the schema refuses such a value.
        overlapSeconds: Math.min(parseDuration(overlap), shortestGapMs) / 1_000,
        maxAbsent: String(args.maxAbsent),
        reconcileSeconds: parseDuration(reconcileEvery) / 1_000,
    };
}
