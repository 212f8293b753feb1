/** The calls of EC2 and Auto Scaling about instances, answered from those that the rehearsal runs. */
import {
    editResponse,
    errorResponse,
    type AwsCall,
    type Handler,
    type Handlers,
} from "../../../../../tools/services/aws/mock/calls";
import type { AutoScalingGroup, Instance } from "./auto-scaling-group";
import { listOf, success, toXml, type XmlValue } from "./xml";

export function instanceHandlers(group: AutoScalingGroup): Handlers {
    const volumeSnapshots: XmlValue[] = [];
    const named = (ids: readonly (string | undefined)[]) =>
        group.running.filter(({ id }) => ids.includes(id));
    const onHeldInstance =
        (act: (instance: Instance, call: AwsCall) => unknown): Handler =>
        (call) => {
            const [instance] = named([call.form.InstanceId]);
            if (
                instance === undefined ||
                group.hookOf(instance)?.LifecycleHookName !== call.form.LifecycleHookName
            )
                return errorResponse(call, "ValidationError", "No active Lifecycle Action found");
            act(instance, call);
            return success(call);
        };
    return {
        "ec2:DescribeInstances": (call) =>
            success(call, {
                reservationSet: group.instances
                    .filter((instance) => matchesFilters(instance, call))
                    .map((instance) => ({
                        reservationId: `r-${instance.id.slice(2)}`,
                        instancesSet: [describeForEc2(instance)],
                    })),
            }),
        "ec2:TerminateInstances": async (call) => {
            await Promise.all(named(listOf(call, "InstanceId")).map((instance) => group.terminate(instance)));
            return success(call, { instancesSet: [] });
        },
        "ec2:RebootInstances": async (call) => {
            for (const instance of named(listOf(call, "InstanceId"))) await (await instance.booted).reboot();
            return success(call);
        },
        // Volumes are not copied: no step reads such a snapshot.
        "ec2:CreateSnapshots": (call) => {
            if (named([call.form["InstanceSpecification.InstanceId"]]).length === 0)
                return errorResponse(call, "InvalidInstanceID.NotFound", "The instance does not exist");
            const snapshotId = `snap-${String(volumeSnapshots.length).padStart(17, "0")}`;
            volumeSnapshots.push({
                snapshotId,
                status: "completed",
                tagSet: listTags(call, "TagSpecification.1.Tag"),
            });
            return success(call, { snapshotSet: [] });
        },
        "ec2:DescribeSnapshots": (call) => success(call, { snapshotSet: volumeSnapshots }),
        "ec2:CreateTags": (call, next) => {
            const instances = named(listOf(call, "ResourceId"));
            for (const { tags } of instances)
                for (const { key, value } of listTags(call, "Tag")) Object.assign(tags, { [key]: value });
            return instances.length === 0 ? next() : success(call);
        },
        "elasticloadbalancing:DescribeTargetHealth": async (call) => {
            const healthy = (await group.balancer?.listHealthyTargets()) ?? [];
            return success(call, {
                TargetHealthDescriptions: group.inService.map(({ id, address }) => ({
                    Target: { Id: id },
                    TargetHealth: { State: healthy.includes(address) ? "healthy" : "unhealthy" },
                })),
            });
        },
        "autoscaling:DescribeAutoScalingGroups": async (_call, next) =>
            editResponse(await next(), (text) =>
                text.replace(
                    /<Instances>.*<\/Instances>|<Instances ?\/>/s,
                    toXml({ Instances: group.running.map(describeForGroup) }),
                ),
            ),
        "autoscaling:DescribeAutoScalingInstances": (call) =>
            success(call, {
                AutoScalingInstances: named(listOf(call, "InstanceIds.member")).map(describeForGroup),
            }),
        "autoscaling:TerminateInstanceInAutoScalingGroup": (call) => {
            for (const instance of named([call.form.InstanceId])) group.beginTermination(instance);
            return success(call);
        },
        "autoscaling:CompleteLifecycleAction": onHeldInstance((instance, call) =>
            group.completeHook(instance, call.form.LifecycleActionResult ?? ""),
        ),
        "autoscaling:RecordLifecycleActionHeartbeat": onHeldInstance(
            (instance) => (instance.since = Date.now()),
        ),
        "autoscaling:SetInstanceHealth": (call) => {
            for (const instance of named([call.form.InstanceId]))
                instance.isHealthy = call.form.HealthStatus === "Healthy";
            return success(call);
        },
        "autoscaling:SetInstanceProtection": (call) => {
            for (const instance of named(listOf(call, "InstanceIds.member")))
                instance.isProtected = call.form.ProtectedFromScaleIn === "true";
            return success(call);
        },
        "autoscaling:StartInstanceRefresh": (call) =>
            group.refreshes[0]?.status === "InProgress"
                ? errorResponse(
                      call,
                      "InstanceRefreshInProgress",
                      "An Instance Refresh is already in progress",
                  )
                : success(call, { InstanceRefreshId: group.startRefresh().id }),
        "autoscaling:CancelInstanceRefresh": (call) => {
            const [refresh] = group.refreshes;
            if (refresh?.status !== "InProgress")
                return errorResponse(
                    call,
                    "ActiveInstanceRefreshNotFound",
                    "No in progress Instance Refresh found",
                );
            refresh.status = "Cancelled";
            return success(call, { InstanceRefreshId: refresh.id });
        },
        "autoscaling:DescribeInstanceRefreshes": (call) => {
            const ids = listOf(call, "InstanceRefreshIds.member");
            return success(call, {
                InstanceRefreshes: group.refreshes
                    .filter(({ id }) => ids.length === 0 || ids.includes(id))
                    .map(({ id, status, startTime }) => ({
                        InstanceRefreshId: id,
                        AutoScalingGroupName: call.form.AutoScalingGroupName ?? "",
                        Status: status,
                        StartTime: startTime,
                    })),
            });
        },
    };
}

function listTags({ form }: AwsCall, prefix: string): readonly { key: string; value: string }[] {
    return Object.entries(form)
        .filter(([name]) => name.startsWith(`${prefix}.`) && name.endsWith(".Key"))
        .map(([name, key]) => ({ key, value: form[name.replace(/Key$/, "Value")] ?? "" }));
}

function matchesFilters(instance: Instance, call: AwsCall): boolean {
    const ids = listOf(call, "InstanceId");
    const filters = Object.entries(call.form).filter(([key]) => /^Filter\.\d+\.Name$/.test(key));
    return (
        (ids.length === 0 || ids.includes(instance.id)) &&
        filters.every(([key, name]) => {
            const value = filteredValue(instance, name);
            return listOf(call, key.replace("Name", "Value")).some((wanted) =>
                wanted.endsWith("*") ? value?.startsWith(wanted.slice(0, -1)) : value === wanted,
            );
        })
    );
}

function filteredValue(instance: Instance, filter: string): string | undefined {
    if (filter.startsWith("tag:")) return instance.tags[filter.slice("tag:".length)];
    if (filter === "instance-state-name") return stateOf(instance).name;
    if (filter === "subnet-id") return instance.subnet.id;
    throw new Error(`The rehearsal has no filter ${filter}.`);
}

function describeForEc2(instance: Instance) {
    return {
        instanceId: instance.id,
        instanceState: stateOf(instance),
        privateIpAddress: instance.address,
        launchTime: instance.launchTime,
        iamInstanceProfile: { arn: instance.template.IamInstanceProfile.Arn },
        subnetId: instance.subnet.id,
        placement: { availabilityZone: instance.subnet.availabilityZone },
        tagSet: Object.entries(instance.tags).map(([key, value]) => ({ key, value })),
    };
}

function stateOf({ state }: Instance): { readonly code: number; readonly name: string } {
    return state === "Terminated" ? { code: 48, name: "terminated" } : { code: 16, name: "running" };
}

function describeForGroup(instance: Instance) {
    return {
        InstanceId: instance.id,
        AvailabilityZone: instance.subnet.availabilityZone,
        LifecycleState: instance.state,
        HealthStatus: instance.isHealthy ? "Healthy" : "Unhealthy",
        LaunchTemplate: { LaunchTemplateId: instance.template.id, Version: instance.template.version },
        ProtectedFromScaleIn: instance.isProtected,
    };
}
