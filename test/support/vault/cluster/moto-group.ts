/** The only Auto Scaling group of a region on moto: its instances, and the steps of AWS that moto leaves out. */
import { listChildren, listElements, listTexts, readChildText, readText } from "../../aws/xml";
import type { Form } from "../../../../tools/services/aws/mock/calls";
import { callQuery, REGION } from "../../../../tools/services/aws/moto-calls";

const VERSIONS: Readonly<Record<string, string>> = {
    ec2: "2016-11-15",
    autoscaling: "2011-01-01",
    elasticloadbalancing: "2015-12-01",
};

export interface GroupInstance {
    readonly id: string;
    readonly address: string;
    readonly subnetId: string;
    readonly tags: Readonly<Record<string, string | undefined>>;
}

export class MotoGroup {
    constructor(
        private readonly url: string,
        private readonly region: string = REGION,
    ) {}

    /** Calls moto in the group's region. */
    readonly query = (service: string, Action: string, form: Form = {}): Promise<string> =>
        callQuery(this.url, service, { Action, Version: VERSIONS[service] ?? "", ...form }, this.region);

    /** Lists the running instances, in the order of their launch. */
    async listInstances(): Promise<readonly GroupInstance[]> {
        const xml = await this.query("ec2", "DescribeInstances", {
            "Filter.1.Name": "instance-state-name",
            "Filter.1.Value.1": "running",
        });
        return listElements(xml, "instancesSet")
            .flatMap((set) => listChildren(set, "item"))
            .map((item) => ({
                id: readChildText(item, "instanceId"),
                address: readChildText(item, "privateIpAddress"),
                subnetId: readChildText(item, "subnetId"),
                tags: Object.fromEntries(
                    listChildren(item, "tagSet/item").map((tag) => [
                        readChildText(tag, "key"),
                        readChildText(tag, "value"),
                    ]),
                ),
            }));
    }

    /** Replaces up to `limit` instances with another template version than the group's, as `skipMatching` does. */
    async refreshInstances(limit: number): Promise<void> {
        const xml = await this.query("autoscaling", "DescribeAutoScalingGroups");
        const [version] = listTexts(listElements(xml, "MixedInstancesPolicy")[0], "Version");
        const old = (await this.listInstances()).filter(
            ({ tags }) => tags["aws:ec2launchtemplate:version"] !== version,
        );
        for (const { id } of old.slice(0, limit)) {
            await this.query("autoscaling", "TerminateInstanceInAutoScalingGroup", {
                InstanceId: id,
                ShouldDecrementDesiredCapacity: "false",
            });
        }
    }

    /** Lifts the protection of these instances, and lets the group shrink to its desired capacity. */
    async scaleIn(ids: readonly string[]): Promise<void> {
        const xml = await this.query("autoscaling", "DescribeAutoScalingGroups");
        const group = { AutoScalingGroupName: readText(xml, "AutoScalingGroupName") };
        await this.query("autoscaling", "SetInstanceProtection", {
            ...group,
            ...Object.fromEntries(ids.map((id, index) => [`InstanceIds.member.${index + 1}`, id])),
            ProtectedFromScaleIn: "false",
        });
        await this.query("autoscaling", "SetDesiredCapacity", {
            ...group,
            DesiredCapacity: readText(xml, "DesiredCapacity"),
        });
    }
}
