/** Rotates the SSH key for the workers (the tagged machines) every month, without locking anyone out. */
import * as pulumi from "@pulumi/pulumi";
import { SshKeyRotation } from "pulumi-portcullis/aws";

const config = new pulumi.Config();

const keys = new SshKeyRotation("cluster", {
    user: config.get("user") ?? "ec2-user",
    schedule: "rate(30 days)",
    readers: { master: config.require("masterRole") },
    vpc: {
        subnetIds: config.requireObject<string[]>("subnetIds"),
        securityGroupIds: config.requireObject<string[]>("securityGroupIds"),
    },
});

/** On the client: `portcullis ssh exec <this> -- uptime`. */
export const secretArn = keys.secretArn;
