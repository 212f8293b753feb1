/** Converts the checked arguments of SshKeyRotation to what its function and its schedules take. */
import { parseDuration } from "../../../provider/shared/duration";
import type { Settings } from "../../shared/arguments/schema";
import { hashWorkerTag } from "../worker-arguments";
import type { SshKeyRotationArgs } from "./args";
import { parseRotationSchedule } from "./schedule";
import type { createRotationSchema } from "./schema";

export type RotationConfig = ReturnType<typeof resolveRotationConfig>;

export function resolveRotationConfig(args: Settings<SshKeyRotationArgs, typeof createRotationSchema>) {
    const { workerTag: tag, overlap = "1d", reconcileEvery, ...others } = args;
    const shortestGapMs = parseRotationSchedule(args.schedule)?.shortest ?? Infinity;
    return {
        ...others,
        tag,
        // Only the default can be longer than the gap: the schema refuses such a value.
        overlapSeconds: Math.min(parseDuration(overlap), shortestGapMs) / 1_000,
        maxAbsent: String(args.maxAbsent),
        reconcileSeconds: parseDuration(reconcileEvery) / 1_000,
        /** It is part of resource names, so that a new user or tag gets new resources. */
        nameSuffix: `${args.user}-${hashWorkerTag(tag)}`,
    };
}
