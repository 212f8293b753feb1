/** A team's policy pack: `pulumi preview --policy-pack examples/policy-pack`. */
import { PolicyPack } from "@pulumi/policy";
import { accessPolicies } from "pulumi-portcullis/policy";

new PolicyPack("account-access", {
    policies: accessPolicies({
        // A violation fails the preview; "advisory" only reports it.
        enforcementLevel: "mandatory",
        // "mandatory" also refuses components that list nobody in `protect`.
        requireProtect: "disabled",
        maxKeyLifetime: "90d",
        // Ranges of any size that may call without a certificate, such as the backup range.
        openRanges: ["192.0.2.10/32"],
    }),
});
