/** Works out from an object's conditions what its Gateway controller still objects to (docs/adr/0031). */
import { z } from "zod";

const conditionsSchema = z
    .array(
        z.object({
            type: z.string(),
            status: z.string(),
            reason: z.string().default(""),
            message: z.string().default(""),
            observedGeneration: z.number().optional(),
        }),
    )
    .default([]);
const parentRefSchema = z.object({ name: z.string(), sectionName: z.string().optional() });
const tlsSchema = z.object({ certificateRefs: z.array(z.object({ name: z.string() })).default([]) });

/** Only an API server sets a generation, so rendered files and mocks do not match. */
export const liveMetadataSchema = z.object({ uid: z.string(), generation: z.number() });

export const liveObjectSchema = z.object({
    metadata: liveMetadataSchema,
    spec: z.object({
        gatewayClassName: z.string().optional(),
        listeners: z.array(z.object({ name: z.string(), tls: tlsSchema.optional() })).default([]),
        parentRefs: z.array(parentRefSchema).default([]),
    }),
    status: z
        .object({
            conditions: conditionsSchema,
            listeners: z.array(z.object({ name: z.string(), conditions: conditionsSchema })).default([]),
            parents: z
                .array(z.object({ parentRef: parentRefSchema, conditions: conditionsSchema }))
                .default([]),
        })
        .prefault({}),
});

export type LiveObject = z.output<typeof liveObjectSchema>;
type Condition = LiveObject["status"]["conditions"][number];

export interface Problem {
    /**
     * - "refused": the controller has rejected something.
     * - "pending": a controller is at work.
     * - "deferred": something is missing that may be deployed later, such as a certificate or an address.
     * - "held": it may end only after this update: a predecessor is in the way, or a route's service is missing.
     * - "unclaimed": no controller has ever reported on the object.
     */
    readonly kind: "refused" | "pending" | "deferred" | "held" | "unclaimed";
    readonly text: string;
}

export interface Circumstances {
    /** The secrets that cert-manager may not have filled yet. */
    readonly unissuedSecrets: readonly string[];
    /** Whether a predecessor still holds the hosts and addresses. Pulumi deletes it only after a successful update. */
    readonly hasPredecessor: boolean;
}

/** A load balancer, and the Gateway of a ListenerSet, are set up by others. */
const DEFERRED_REASONS = new Set(["AddressNotAssigned", "ParentNotAccepted", "ParentNotProgrammed"]);
/** The reasons for rejecting a route that do not follow from an unready listener. */
const ROUTE_FAULTS = new Set(["NotAllowedByListeners", "NoMatchingListenerHostname", "UnsupportedValue"]);
const NO_REPORT = "The controller has not reported on its current version";

/** Returns the problems of a Gateway or a ListenerSet. It may be programmed although a listener is refused. */
export function findGatewayProblems(live: LiveObject, circumstances: Circumstances): readonly Problem[] {
    // The API server fills in conditions with the status "Unknown", and without a generation.
    if (
        live.status.conditions.every(
            (each) => each.status === "Unknown" && each.observedGeneration === undefined,
        )
    )
        return [{ kind: "unclaimed", text: "No controller has reported on it" }];
    const conditions = selectCurrent(live, live.status.conditions);
    if (conditions.length === 0) return [{ kind: "pending", text: NO_REPORT }];
    const describe = (condition: Condition, kind: Problem["kind"]): Problem => {
        if (circumstances.hasPredecessor && condition.reason === "AddressNotUsable")
            return toProblem("held", condition);
        return toProblem(DEFERRED_REASONS.has(condition.reason) ? "deferred" : kind, condition);
    };
    const rejection = findRejection(conditions, "Accepted");
    if (rejection !== undefined && rejection.reason !== "ListenersNotValid")
        return [describe(rejection, "refused")];
    const listeners = live.spec.listeners.flatMap(
        (listener) => findListenerProblem(live, listener, circumstances) ?? [],
    );
    const faults = listeners.filter(({ kind }) => kind !== "pending");
    if (faults.length > 0) return faults;
    if (rejection !== undefined) return [describe(rejection, "refused")];
    const programmed = conditions.find(({ type }) => type === "Programmed");
    if (programmed === undefined) return [{ kind: "pending", text: "It is not programmed yet" }];
    return programmed.status === "True" ? listeners : [describe(programmed, "pending")];
}

function findListenerProblem(
    live: LiveObject,
    { name, tls }: LiveObject["spec"]["listeners"][number],
    { unissuedSecrets, hasPredecessor }: Circumstances,
): Problem | undefined {
    const prefix = `Listener "${name}": `;
    const conditions = selectCurrent(
        live,
        live.status.listeners.find((each) => each.name === name)?.conditions,
    );
    if (conditions.length === 0) return { kind: "pending", text: `${prefix}${NO_REPORT}` };
    const conflict = conditions.find(({ type, status }) => type === "Conflicted" && status === "True");
    if (conflict !== undefined) return toProblem(hasPredecessor ? "held" : "refused", conflict, prefix);
    const rejection = findRejection(conditions, "Accepted");
    const unresolved = findRejection(conditions, "ResolvedRefs");
    // A controller may also reject a listener as "Invalid" for want of its secret.
    const cause =
        rejection === undefined || rejection.reason === "Invalid" ? (unresolved ?? rejection) : rejection;
    if (cause !== undefined) {
        const isUnissued =
            cause.reason === "InvalidCertificateRef" &&
            tls?.certificateRefs.some((secret) => unissuedSecrets.includes(secret.name)) === true;
        return toProblem(isUnissued ? "deferred" : "refused", cause, prefix);
    }
    const unready = conditions.find(
        ({ type, status }) => ["Accepted", "Programmed"].includes(type) && status !== "True",
    );
    return unready && toProblem("pending", unready, prefix);
}

export function findRouteProblems(live: LiveObject, isGatewayReady: boolean): readonly Problem[] {
    const [parent] = live.spec.parentRefs;
    const conditions = live.status.parents
        .filter(
            ({ parentRef }) =>
                parentRef.name === parent?.name && parentRef.sectionName === parent.sectionName,
        )
        .flatMap((report) => selectCurrent(live, report.conditions));
    const rejection = findRejection(conditions, "Accepted");
    const unresolved = findRejection(conditions, "ResolvedRefs");
    if (rejection !== undefined && ROUTE_FAULTS.has(rejection.reason))
        return [toProblem("refused", rejection)];
    // The Gateway's own problem is reported, and explains the rest.
    if (!isGatewayReady) return [];
    if (rejection !== undefined && rejection.reason !== unresolved?.reason)
        return [toProblem("refused", rejection)];
    if (unresolved !== undefined) return [toProblem("held", unresolved)];
    return isAccepted(conditions) ? [] : [{ kind: "pending", text: NO_REPORT }];
}

/** Returns the problems of the GatewayClass, or parent Gateway, to which deployed listeners are about to move. */
export function findTargetProblems({ status: { conditions } }: LiveObject): readonly Problem[] {
    if (isAccepted(conditions)) return [];
    const rejection = findRejection(conditions, "Accepted");
    return [
        rejection === undefined
            ? { kind: "pending", text: "No controller has accepted it" }
            : toProblem("refused", rejection),
    ];
}

function selectCurrent(
    { metadata }: LiveObject,
    conditions: readonly Condition[] = [],
): readonly Condition[] {
    return conditions.filter(
        ({ observedGeneration = Infinity }) => observedGeneration >= metadata.generation,
    );
}

function findRejection(conditions: readonly Condition[], type: string): Condition | undefined {
    return conditions.find(
        (each) => each.type === type && each.status === "False" && each.reason !== "Pending",
    );
}

function isAccepted(conditions: readonly Condition[]): boolean {
    return conditions.some(({ type, status }) => type === "Accepted" && status === "True");
}

function toProblem(kind: Problem["kind"], { reason, message }: Condition, prefix = ""): Problem {
    return { kind, text: `${prefix}${reason}${message === "" ? "" : ` (${message})`}` };
}
