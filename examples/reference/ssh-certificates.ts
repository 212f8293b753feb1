import { SshCertificates } from "pulumi-portcullis/aws";

const certificates = new SshCertificates("cluster", {
    authorities: ["2026"],
    principals: ["ec2-user"], // on every machine with the tag TrustSSHCertificates=<project>/<stack>
    callers: { master: "cluster-master" },
    vpc: { subnetIds: ["subnet-0a1b2c3d"], securityGroupIds: ["sg-0a1b2c3d"] },
});
/** For `portcullis ssh exec <signer> -- uptime`. */
export const signer = certificates.signer;
