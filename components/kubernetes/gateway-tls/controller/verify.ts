/** Fails an update unless the controller accepts the Gateway and its routes, or says what is unverified (docs/adr/0031). */
import { isDeepStrictEqual } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { canRunProviders } from "../../../../provider/engine/classes/engine";
import { PortcullisError } from "../../../../provider/shared/errors";
import { valueIfKnown } from "../../../shared/arguments/plain-values";
import { isRenderingYaml } from "../../../shared/kubernetes/rendering";
import { findOutputs, type DeployedChild } from "../../../shared/state/find-deployment";
import { inform, warnNow } from "../../../shared/pulumi/warn";
import { formatDescribeCommand, getReadyTimeoutMs, isReady } from "../../readiness";
import type { DeclaredCertificate } from "../certificate-resources";
import type { DeclaredObject, GatewayContext } from "../resources";
import { findGatewayProblems, findRouteProblems, liveMetadataSchema, type Problem } from "./conditions";
import { isFatal, type WaitPolicy } from "./schedule";
import { describeUnknownClass } from "./unknown-class";
import { StatusReader, type ReadTarget } from "./status-reader";
import { nameArgument, spellArgument } from "../../../../provider/shared/text/naming";

/** A declared object that the controller must accept. */
export interface ControlledObject extends Pick<ReadTarget, "suffix" | "kind" | "inputs"> {
    readonly resource: DeclaredObject;
}

interface Declarations {
    readonly gateway: ControlledObject;
    readonly routes: readonly ControlledObject[];
    readonly certificates: readonly DeclaredCertificate[];
}

interface StoredObject {
    readonly resource: DeclaredObject;
    readonly reader: StatusReader;
    /** Undefined if no API server has stored the object. */
    readonly version: z.output<typeof liveMetadataSchema> | undefined;
    readonly isChanged: boolean;
}

interface Report {
    readonly target: ReadTarget;
    readonly problems: readonly Problem[];
}

const nameSchema = z.object({ name: z.string(), namespace: z.string() });

/** No resource waits for the result, so the program may go on to install the controller, or whatever else is missing. */
export async function verifyWithController(context: GatewayContext, declared: Declarations): Promise<void> {
    const { parent, args } = context;
    const [plan, children] = await Promise.all([context.plan, context.readAll()]);
    if (plan === undefined || !canRunProviders()) return;
    const [gateway, ...others] = await Promise.all(
        [declared.gateway, ...declared.routes].map((object) => findStored(context, object, children)),
    );
    if (gateway === undefined) return;
    const routes = others.filter((route) => route !== undefined);
    const isRendering = await isRenderingYaml(parent);
    if (isRendering || args.waitForReady === false) {
        const { target } = gateway.reader;
        if (
            !pulumi.runtime.isDryRun() &&
            (isRendering || [gateway, ...routes].some(({ isChanged }) => isChanged))
        )
            inform(
                `The ${target.kind} "${target.name}" and its routes are not verified. Once it is applied, \`${formatDescribeCommand(target)}\` shows whether its controller accepts it.`,
                parent,
            );
        return;
    }
    if (!pulumi.runtime.isDryRun() && gateway.version !== undefined)
        await requireAccepted(context, gateway, routes, await listUnissuedSecrets(declared.certificates));
    await Promise.all([gateway, ...routes].map(({ reader }) => reader.keepReads(children)));
}

/** Waits until the object is stored. Returns undefined if it is not, as in the preview of its creation. */
async function findStored(
    context: GatewayContext,
    { resource, ...object }: ControlledObject,
    children: readonly DeployedChild[],
): Promise<StoredObject | undefined> {
    const [id = "", metadata] = await Promise.all([
        valueIfKnown(resource.id),
        valueIfKnown(resource.metadata),
    ]);
    const name = nameSchema.safeParse(metadata).data;
    if (id === "" || name === undefined) return undefined;
    const version = liveMetadataSchema.safeParse(metadata).data;
    const before = findOutputs(children, object.suffix)?.metadata;
    const isChanged = !isDeepStrictEqual(version, liveMetadataSchema.safeParse(before).data);
    return { resource, reader: new StatusReader(context, { ...object, ...name }), version, isChanged };
}

async function listUnissuedSecrets(certificates: readonly DeclaredCertificate[]): Promise<readonly string[]> {
    const unready = certificates.map(async ({ resource }) =>
        isReady(await valueIfKnown(resource.status))
            ? []
            : (nameSchema.safeParse(await valueIfKnown(resource.metadata)).data?.name ?? []),
    );
    return (await Promise.all(unready)).flat();
}

async function requireAccepted(
    context: GatewayContext,
    gateway: StoredObject,
    routes: readonly StoredObject[],
    unissuedSecrets: readonly string[],
): Promise<void> {
    const { args, readChildren } = context;
    const hasPredecessor = (await readChildren()).some(
        ({ type, outputs }) =>
            /:(Gateway|ListenerSet)$/.test(type) &&
            liveMetadataSchema.safeParse(outputs.metadata).data?.uid !== gateway.version?.uid,
    );
    const policy = {
        isStrict: hasPredecessor,
        isPatient: args.waitForReady === true,
        isChanged: [gateway, ...routes].some(({ isChanged }) => isChanged),
        timeoutMs: getReadyTimeoutMs(args),
    };
    const problems = await gateway.reader.poll(async (live) => {
        const found = findGatewayProblems(live, { unissuedSecrets, hasPredecessor });
        if (found[0]?.kind !== "unclaimed") return found;
        const text = await describeUnknownClass(gateway.resource, live.spec.gatewayClassName);
        return [{ ...found[0], text: text ?? found[0].text }];
    }, policy);
    await reportProblems(context, [{ target: gateway.reader.target, problems }], policy);
    if (problems.some(({ kind }) => kind === "unclaimed")) return;
    // The routes have had their time while the Gateway was read.
    const reports = routes.map(async ({ reader }) => ({
        target: reader.target,
        problems: await reader.poll((live) => findRouteProblems(live, problems.length === 0), {
            ...policy,
            isChanged: false,
        }),
    }));
    await reportProblems(context, await Promise.all(reports), policy);
}

async function reportProblems(
    { parent, guard }: GatewayContext,
    reports: readonly Report[],
    policy: WaitPolicy,
): Promise<void> {
    const failed = reports.filter(({ problems }) => problems.some((problem) => isFatal(problem, policy)));
    const canWait = reports.some(({ problems }) => problems.some(({ kind }) => kind === "deferred"));
    const hint =
        policy.isPatient === true || !canWait
            ? ""
            : ` To wait for it, set ${nameArgument("waitForReady", "true")}; to skip the check, \`false\`.`;
    for (const report of reports.filter((each) => each.problems.length > 0 && !failed.includes(each)))
        warnNow(
            `${describeReport(report, "is not verified, and may not serve yet")} The next update checks again.${hint}`,
            parent,
        );
    if (failed.length === 0) return;
    await guard(() => {
        throw new PortcullisError({
            code: "ServiceError",
            problem: failed
                .map((report) => describeReport(report, "is in the cluster, but is not ready"))
                .join("\n"),
            remedy: `Correct the cause, and run \`pulumi up\` again. If this program deploys what is missing, add that to the component's ${nameArgument("dependsOn")}. To deploy without this check, set ${nameArgument("waitForReady", "false")}.`,
        });
    });
}

export function describeReport({ target, problems }: Report, state: string): string {
    const advice =
        target.kind === "Gateway"
            ? `Check that \`kubectl get gatewayclass\` lists its ${spellArgument("gatewayClassName")}, and that the controller runs.`
            : `Check that its ${spellArgument("parentGateway")} exists, and has a controller that supports ListenerSets.`;
    return [
        `The ${target.kind} "${target.name}" ${state}:`,
        ...problems.map(({ kind, text }) => `  - ${text}.${kind === "unclaimed" ? ` ${advice}` : ""}`),
        `\`${formatDescribeCommand(target)}\` shows its status.`,
    ].join("\n");
}
