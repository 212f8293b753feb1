import { SshKeyRotation } from "pulumi-portcullis/aws";

const keys = new SshKeyRotation("cluster", {
    user: "ec2-user", // on every machine with the tag RotateSSHKeys=<project>/<stack>
    readers: { master: "cluster-master" },
    vpc: { subnetIds: ["subnet-0a1b2c3d"], securityGroupIds: ["sg-0a1b2c3d"] },
});
/** For `portcullis ssh exec <secret> -- uptime`. */
export const secretArn = keys.secretArn;
