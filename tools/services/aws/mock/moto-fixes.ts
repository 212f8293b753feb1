/** Corrects the responses of moto (the AWS mock) that Pulumi's AWS provider would treat as errors or as drift. */
import { randomUUID } from "node:crypto";
import {
    findElementContent,
    editResponse,
    xmlElement,
    errorResponse,
    escapeXml,
    withoutElements,
    queryResponse,
    type Form,
    type Handler,
    type Handlers,
} from "./calls";

/** Creates the handlers, with fresh state. The comment on each `fix…` function names the defect that it corrects. */
export function createMotoFixes(): Handlers {
    return {
        ...fixImages(),
        ...fixLaunchTemplates(),
        ...fixAutoScalingGroups(),
        ...fixSecurityGroupRules(),
        ...fixLoadBalancers(),
        ...fixBuckets(),
    };
}

/** moto drops a registered image's architecture and devices, so report every image as x86 on EBS. */
function fixImages(): Handlers {
    const assumedValues: Form = {
        architecture: "x86_64",
        "root-device-type": "ebs",
        "virtualization-type": "hvm",
    };
    const defaults = xmlElement("architecture", "x86_64") + xmlElement("rootDeviceName", "/dev/sda1");
    return {
        async "ec2:DescribeImages"({ form }, next) {
            const filters = { ...form };
            for (const [key, name] of Object.entries(form)) {
                const valueKey = key.replace(/Name$/, "Value.1");
                if (!(name in assumedValues)) continue;
                // moto cannot filter on the dropped attribute. Filter on `state` instead: "available" matches every
                // image, and "none" matches no image.
                filters[key] = "state";
                filters[valueKey] = form[valueKey] === assumedValues[name] ? "available" : "none";
            }
            const setDefaults = (text: string) =>
                withoutElements(text, ["architecture", "rootDeviceName"]).replaceAll(
                    "<imageId>",
                    `${defaults}$&`,
                );
            return editResponse(await next(filters), setDefaults);
        },
    };
}

/** moto stores a launch template's initial tags in the template's data, and omits later tags from Describe calls. */
function fixLaunchTemplates(): Handlers {
    return {
        async "ec2:CreateLaunchTemplate"({ form }, next) {
            const prefix = "TagSpecification.1.";
            const entries = Object.entries(form);
            const untagged = entries.filter(([key]) => !key.startsWith(prefix));
            const response = await next(Object.fromEntries(untagged));
            const tags = entries
                .filter(([key]) => key.startsWith(`${prefix}Tag.`))
                .map(([key, value]): [string, string] => [key.slice(prefix.length), value]);
            const id = findElementContent(response.body.toString(), "launchTemplateId");
            if (id !== undefined && tags.length > 0) {
                await next({
                    Action: "CreateTags",
                    Version: "2016-11-15",
                    "ResourceId.1": id,
                    ...Object.fromEntries(tags),
                });
            }
            return response;
        },
        async "ec2:DescribeLaunchTemplates"({ form }, next) {
            const id = form["LaunchTemplateId.1"];
            if (id === undefined) return next();
            const filter = { "Filter.1.Name": "resource-id", "Filter.1.Value.1": id };
            const { body } = await next({ Action: "DescribeTags", Version: "2016-11-15", ...filter });
            const tags = xmlElement("tagSet", findElementContent(body.toString(), "tagSet"));
            return editResponse(await next(), (text) =>
                withoutElements(text, ["tagSet"]).replace("<launchTemplateId>", (start) => tags + start),
            );
        },
    };
}

/** moto drops some group settings, adds a queue and a role to lifecycle hooks, and lacks instance refreshes. */
function fixAutoScalingGroups(): Handlers {
    const droppedSettings = [
        "InstanceMaintenancePolicy",
        "AvailabilityZoneDistribution",
        "MixedInstancesPolicy",
    ];
    const settings = new Map<string, string>();
    const storeSettings: Handler = async ({ form }, next) => {
        const response = await next();
        for (const name of response.status === 200 ? droppedSettings : []) {
            const content = formToXml(form, name);
            if (content !== undefined) settings.set(`${form.AutoScalingGroupName} ${name}`, content);
        }
        return response;
    };
    const appendSettings = (nameElement: string, group: string): string =>
        nameElement +
        droppedSettings.map((name) => xmlElement(name, settings.get(`${group} ${name}`))).join("");
    return {
        "autoscaling:CreateAutoScalingGroup": storeSettings,
        "autoscaling:UpdateAutoScalingGroup": storeSettings,
        "autoscaling:DescribeAutoScalingGroups": async (_call, next) =>
            editResponse(await next(), (text) =>
                withoutElements(text, droppedSettings).replace(
                    /<AutoScalingGroupName>(.*?)<\/AutoScalingGroupName>/g,
                    appendSettings,
                ),
            ),
        "autoscaling:DescribeLifecycleHooks": async (_call, next) =>
            editResponse(await next(), (text) => withoutElements(text, ["NotificationTargetARN", "RoleARN"])),
        // Accept the refresh but replace no instance. Tests that need replacement add their own handlers.
        "autoscaling:StartInstanceRefresh": (call) =>
            queryResponse(call, xmlElement("InstanceRefreshId", randomUUID())),
        "autoscaling:DescribeInstanceRefreshes": (call) =>
            queryResponse(call, xmlElement("InstanceRefreshes", "")),
    };
}

/** Converts the form parameters under a prefix to the XML that AWS's Describe calls return. */
function formToXml(form: Form, prefix: string): string | undefined {
    const nestedKeys = Object.keys(form).filter((key) => key.startsWith(`${prefix}.`));
    const toChildName = (key: string) => key.slice(prefix.length + 1).replace(/^(member\.\d+|\w+).*/, "$1");
    const names = [...new Set(nestedKeys.map(toChildName))];
    if (names.length === 0) return form[prefix] && escapeXml(form[prefix]);
    return names
        .sort((left, right) => left.localeCompare(right, "en", { numeric: true }))
        .map((name) => xmlElement(name.replace(/\..*/, ""), formToXml(form, `${prefix}.${name}`)))
        .join("");
}

/**
 * moto drops the description of a security group rule that refers to another group, and a change of that group. For a
 * rule's unknown id, it has another error than AWS, which the provider does not take for a rule that is gone.
 */
function fixSecurityGroupRules(): Handlers {
    const descriptions = new Map<string | undefined, string>();
    const groups = new Map<string | undefined, string | undefined>();
    const showGroup = (rule: string): string => {
        const group = groups.get(/^[\w-]+/.exec(rule)?.[0]);
        return group ? rule.replace(/(<referencedGroupInfo>[^]*?<groupId>)[\w-]+/, `$1${group}`) : rule;
    };
    const storeDescription: Handler = async ({ form }, next) => {
        const response = await next();
        const description = form["IpPermissions.1.Groups.1.Description"];
        const ruleId = findElementContent(response.body.toString(), "securityGroupRuleId");
        if (description !== undefined) descriptions.set(ruleId, description);
        return response;
    };
    const renameError: Handler = async ({ form }, next) => {
        const response = await next();
        if (!("SecurityGroupRuleId.1" in form)) return response;
        const text = response.body.toString().replace("InvalidPermission.", "InvalidSecurityGroupRuleId.");
        return { ...response, body: Buffer.from(text) };
    };
    return {
        "ec2:RevokeSecurityGroupIngress": renameError,
        "ec2:RevokeSecurityGroupEgress": renameError,
        "ec2:AuthorizeSecurityGroupIngress": storeDescription,
        "ec2:AuthorizeSecurityGroupEgress": storeDescription,
        "ec2:ModifySecurityGroupRules"({ form }, next) {
            const ruleId = form["SecurityGroupRule.1.SecurityGroupRuleId"];
            descriptions.delete(ruleId);
            groups.set(ruleId, form["SecurityGroupRule.1.SecurityGroupRule.ReferencedGroupId"]);
            return next();
        },
        async "ec2:DescribeSecurityGroupRules"({ form }, next) {
            const description = descriptions.get(form["SecurityGroupRuleId.1"]);
            const start = "<securityGroupRuleId>";
            const response = editResponse(await next(), (text) =>
                text.split(start).map(showGroup).join(start),
            );
            if (description === undefined) return response;
            const element = xmlElement("description", escapeXml(description));
            return editResponse(response, (text) =>
                withoutElements(text, ["description"]).replace(start, () => element + start),
            );
        },
    };
}

/** moto drops a load balancer's PrivateLink setting, and lets several balancers share a target group. */
function fixLoadBalancers(): Handlers {
    const settingName = "EnforceSecurityGroupInboundRulesOnPrivateLinkTraffic";
    const settings = new Map<string | undefined, string | undefined>();
    /** The latest listener of each target group, by the group's ARN. */
    const listeners = new Map<string, { readonly arn: string; readonly balancer: string | undefined }>();
    return {
        "elasticloadbalancing:SetSecurityGroups"({ form }, next) {
            settings.set(form.LoadBalancerArn, form[settingName]);
            return next();
        },
        "elasticloadbalancing:DescribeLoadBalancers": async (_call, next) =>
            editResponse(await next(), (text) =>
                text.replace(
                    /<LoadBalancerArn>(.*?)<\/LoadBalancerArn>/g,
                    (match, arn: string) => match + xmlElement(settingName, settings.get(arn)),
                ),
            ),
        async "elasticloadbalancing:CreateListener"(call, next) {
            const { LoadBalancerArn: balancer, "DefaultActions.member.1.TargetGroupArn": group = "" } =
                call.form;
            const existing = listeners.get(group);
            if (existing !== undefined && existing.balancer !== balancer) {
                const describeRequest = {
                    Action: "DescribeListeners",
                    Version: "2015-12-01",
                    "ListenerArns.member.1": existing.arn,
                };
                // The recorded listener may have been deleted since. It only conflicts if it still exists.
                if ((await next(describeRequest)).status === 200) {
                    const message = `Another load balancer has ${group}.`;
                    return errorResponse(call, "TargetGroupAssociationLimit", message);
                }
            }
            const response = await next();
            const arn = findElementContent(response.body.toString(), "ListenerArn");
            if (arn !== undefined) listeners.set(group, { arn, balancer });
            return response;
        },
    };
}

/** moto drops the blocked encryption types from a bucket's encryption configuration. */
function fixBuckets(): Handlers {
    const elementName = "BlockedEncryptionTypes";
    const blocked = new Map<string, string | undefined>();
    return {
        "s3:PUT"({ path, body }, next) {
            if (path.includes("?encryption"))
                blocked.set(path, findElementContent(body.toString(), elementName));
            return next();
        },
        async "s3:GET"({ path }, next) {
            const types = blocked.get(path);
            if (types === undefined) return next();
            return editResponse(await next(), (text) =>
                text.replace("</Rule>", `${xmlElement(elementName, types)}$&`),
            );
        },
    };
}
