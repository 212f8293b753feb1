/** Writes Auto Scaling's activities as `DescribeScalingActivities` returns them. */
import { escapeXml, xmlElement } from "../../../../tools/services/aws/mock/calls";

export const SPOT_QUOTA =
    "Could not launch Spot Instances. MaxSpotInstanceCountExceeded - Max spot instance count exceeded. Launching EC2 instance failed.";

/** By default, an activity is a launch that has just failed for the spot quota. */
export function formatActivities(...activities: readonly Readonly<Record<string, string>>[]): string {
    const defaults = {
        Description: "Launching a new EC2 instance.",
        StatusCode: "Failed",
        StatusMessage: SPOT_QUOTA,
        Progress: "100",
        StartTime: new Date().toISOString(),
    };
    const members = activities.map((activity) =>
        Object.entries({ ...defaults, ...activity }).map(([name, text]) => xmlElement(name, escapeXml(text))),
    );
    return xmlElement("Activities", members.map((fields) => xmlElement("member", fields.join(""))).join(""));
}
