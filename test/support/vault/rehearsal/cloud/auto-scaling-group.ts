/** What Auto Scaling does with a declared group: launches and terminates instances, with hooks, refreshes and spot notices. */
import { randomBytes, randomUUID } from "node:crypto";
import type { LoadBalancer } from "../../../../../tools/services/vault/load-balancer";
import type { Balancer, Group, Hook, Subnet, Template } from "./account";
import type { BootedInstance } from "./instance";

export type LifecycleState =
    | "Pending"
    | "Pending:Wait"
    | "InService"
    | "Terminating"
    | "Terminating:Wait"
    | "Terminated";

export interface Instance {
    readonly id: string;
    readonly address: string;
    readonly subnet: Subnet;
    readonly template: Template;
    readonly tags: Readonly<Record<string, string>>;
    readonly launchTime: Date;
    readonly isSpot: boolean;
    readonly booted: Promise<BootedInstance>;
    state: LifecycleState;
    /** When the state began, or the last heartbeat of its hook. */
    since: number;
    isHealthy: boolean;
    isProtected: boolean;
    /** Whether it is to be terminated as soon as its replacement is in service. */
    isOutgoing: boolean;
    /** When EC2 takes a spot instance back. */
    interruption?: number;
}

export interface Refresh {
    readonly id: string;
    readonly startTime: Date;
    status: "InProgress" | "Successful" | "Failed" | "Cancelled";
}

export type Launch = Pick<Instance, "id" | "address" | "template">;

/** Every address that an instance can get. None is used twice. */
export const INSTANCE_ADDRESSES = Array.from(
    { length: 60 },
    (_, index) => `10.0.${11 + (index % 3)}.${10 + index}`,
);
export const BALANCER_LAG_MS = 20_000;
/** A termination that can wait ends its draining early, which saves the rehearsal's time, and gives a node less. */
const MAX_DRAINING_SECONDS = 30;
const SPOT_NOTICE_MS = 120_000;

export class AutoScalingGroup {
    readonly instances: Instance[] = [];
    /** The newest first. */
    readonly refreshes: Refresh[] = [];
    declared: Group | undefined;
    declaredBalancer: Balancer | undefined;
    balancer: LoadBalancer | undefined;
    /** Without it, spot launches fail. Auto Scaling never launches an on-demand instance in their place. */
    hasSpotCapacity = true;

    constructor(private readonly boot: (launch: Launch) => Promise<BootedInstance>) {}

    get running(): readonly Instance[] {
        return this.instances.filter(({ state }) => state !== "Terminated");
    }

    get inService(): readonly Instance[] {
        return this.instances.filter(({ state }) => state === "InService");
    }

    /** Takes the next steps towards the declaration. */
    async reconcile(): Promise<void> {
        const { declared } = this;
        if (declared === undefined) return;
        const isActive = (process: string) =>
            !declared.SuspendedProcesses.some(({ ProcessName }) => ProcessName === process);
        for (const instance of this.running) await this.#advance(instance);
        if (isActive("ReplaceUnhealthy"))
            for (const instance of this.inService) instance.isOutgoing ||= !instance.isHealthy;
        if (isActive("InstanceRefresh")) this.#continueRefresh(declared);
        const staying = this.running.filter(
            ({ state, isOutgoing }) => !isOutgoing && !state.startsWith("Terminating"),
        );
        if (isActive("Launch")) this.#fill(declared, staying);
        const surplus =
            this.inService.find(({ isOutgoing }) => isOutgoing) ??
            this.inService.find(({ isProtected }) => !isProtected);
        if (
            isActive("Terminate") &&
            surplus !== undefined &&
            this.inService.length > declared.DesiredCapacity
        )
            this.#enter(surplus, "Terminating");
        for (const { address, state } of this.instances)
            await this.balancer?.setTarget(
                address,
                state === "InService" ? "registered" : state === "Terminating" ? "draining" : "unused",
            );
    }

    /** The hook that holds the instance now, if any. */
    hookOf({ state }: Instance): Hook | undefined {
        if (!state.endsWith(":Wait")) return undefined;
        return this.#hook(state === "Pending:Wait" ? "LAUNCHING" : "TERMINATING");
    }

    async completeHook(instance: Instance, result: string): Promise<void> {
        if (instance.state === "Pending:Wait" && result === "CONTINUE") {
            this.#enter(instance, "InService");
            return;
        }
        const [refresh] = this.refreshes;
        if (instance.state === "Pending:Wait" && refresh?.status === "InProgress") refresh.status = "Failed";
        await this.terminate(instance);
    }

    startRefresh(): Refresh {
        const refresh: Refresh = { id: randomUUID(), startTime: new Date(), status: "InProgress" };
        this.refreshes.unshift(refresh);
        return refresh;
    }

    /** Gives a spot instance its notice of two minutes. With capacity rebalancing, a replacement is launched at once. */
    async interrupt(instance: Instance): Promise<void> {
        instance.interruption = Date.now() + SPOT_NOTICE_MS;
        instance.isOutgoing = true;
        await this.#announce(instance);
    }

    /** Deregisters the instance without waiting for its replacement. */
    beginTermination(instance: Instance): void {
        if (!instance.state.startsWith("Terminat")) this.#enter(instance, "Terminating");
    }

    /** Ends the instance at once, with its volume. */
    async terminate(instance: Instance): Promise<void> {
        if (instance.state === "Terminated") return;
        instance.state = "Terminated";
        await (await instance.booted).destroy();
    }

    async #advance(instance: Instance): Promise<void> {
        const seconds = (Date.now() - instance.since) / 1_000;
        const hook = this.hookOf(instance);
        const drainingSeconds = Math.min(
            this.declaredBalancer?.deregistrationDelay ?? 0,
            instance.interruption === undefined ? MAX_DRAINING_SECONDS : Infinity,
        );
        if (Date.now() > (instance.interruption ?? Infinity)) await this.terminate(instance);
        else if (hook !== undefined && seconds > hook.HeartbeatTimeout)
            await this.completeHook(instance, hook.DefaultResult);
        else if (instance.state === "Terminating" && seconds > drainingSeconds) {
            if (this.#hook("TERMINATING") === undefined) await this.terminate(instance);
            else this.#enter(instance, "Terminating:Wait");
        }
    }

    /** One instance at a time. Protected ones are left alone, and those of the declared version too. */
    #continueRefresh(declared: Group): void {
        const [refresh] = this.refreshes;
        if (refresh?.status !== "InProgress") return;
        if (this.running.some(({ state, isOutgoing }) => isOutgoing || state !== "InService")) return;
        const next = this.inService.find(
            ({ template, isProtected }) => template.version !== declared.template.version && !isProtected,
        );
        if (next === undefined) refresh.status = "Successful";
        else next.isOutgoing = true;
    }

    /** Launches the on-demand base first. If a full group lacks a part of it, a spot instance makes room. */
    #fill(declared: Group, staying: readonly Instance[]): void {
        const spot = staying.filter(({ isSpot }) => isSpot);
        const base = declared.MixedInstancesPolicy.InstancesDistribution.OnDemandBaseCapacity;
        let missingBase = base - (staying.length - spot.length);
        for (let count = staying.length; count < declared.DesiredCapacity; count++) {
            const isSpot = missingBase-- <= 0;
            if (!isSpot || this.hasSpotCapacity) this.#launch(declared, isSpot);
        }
        const outgoing = spot.find(({ state, isProtected }) => state === "InService" && !isProtected);
        if (missingBase > 0 && outgoing !== undefined) outgoing.isOutgoing = true;
    }

    #launch({ AutoScalingGroupName, subnets, Tags, template }: Group, isSpot: boolean): void {
        const count = this.instances.length;
        const address = INSTANCE_ADDRESSES[count];
        const subnet = subnets[count % subnets.length];
        if (address === undefined || subnet === undefined)
            throw new Error(`There is no address for instance ${count + 1}.`);
        const launch = { id: `i-0${randomBytes(8).toString("hex")}`, address, template };
        const tags = [
            ...template.TagSpecifications.flatMap((each) =>
                each.ResourceType === "instance" ? each.Tags : [],
            ),
            ...Tags.filter((tag) => tag.PropagateAtLaunch),
        ];
        const instance: Instance = {
            ...launch,
            subnet,
            tags: {
                ...Object.fromEntries(tags.map(({ Key, Value }) => [Key, Value])),
                "aws:autoscaling:groupName": AutoScalingGroupName,
                "aws:ec2launchtemplate:id": template.id,
                "aws:ec2launchtemplate:version": template.version,
            },
            launchTime: new Date(),
            isSpot,
            booted: this.boot(launch),
            state: "Pending",
            since: Date.now(),
            isHealthy: true,
            isProtected: false,
            isOutgoing: false,
        };
        this.instances.push(instance);
        this.#enter(instance, this.#hook("LAUNCHING") === undefined ? "InService" : "Pending:Wait");
    }

    #hook(transition: string): Hook | undefined {
        return this.declared?.hooks.find(({ LifecycleTransition }) =>
            LifecycleTransition.endsWith(transition),
        );
    }

    #enter(instance: Instance, state: LifecycleState): void {
        instance.state = state;
        instance.since = Date.now();
        void this.#announce(instance);
    }

    async #announce(instance: Instance): Promise<void> {
        const { metadata } = await instance.booted;
        metadata.announce({
            targetState: instance.state.startsWith("Terminat") ? "Terminated" : "InService",
            ...(instance.interruption !== undefined && { interruption: new Date(instance.interruption) }),
        });
    }
}
