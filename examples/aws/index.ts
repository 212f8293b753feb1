/** Lets people sign in to AWS through their identity provider, with two roles and a local CLI profile for each. */
import * as pulumi from "@pulumi/pulumi";
import { existsSync, readFileSync } from "node:fs";
import { CliProfile, FederatedCredentials } from "pulumi-portcullis/aws";

const config = new pulumi.Config();
const metadata = config.get("metadata") ?? "metadata.xml";
if (!existsSync(metadata))
    throw new pulumi.RunError(
        `${metadata} is missing: download the SAML metadata of your identity provider there, or name the file: pulumi config set metadata <path>`,
    );

const federation = new FederatedCredentials("keycloak", {
    saml: { metadata: readFileSync(metadata, "utf8") },
    roles: {
        reader: {
            managedPolicies: { readOnly: "arn:aws:iam::aws:policy/ReadOnlyAccess" },
            maxSessionDuration: "8h",
        },
        deployer: {
            managedPolicies: { powerUser: "arn:aws:iam::aws:policy/PowerUserAccess" },
            // Logs attribute each action to the person, even after they assume further roles.
            sourceIdentities: ["*"],
        },
    },
    // No change may lock out the people who deploy.
    protect: ["deployer"],
    guard: { breakGlass: ["arn:aws:iam::*:role/break-glass"] },
});

for (const [profile, { arn }] of Object.entries(federation.roles)) {
    new CliProfile(profile, {
        profile: `acme-${profile}`,
        roleArn: arn,
        signIn: { keycloak: { url: config.require("signInUrl") } },
        region: "eu-west-3",
    });
}

/** For the identity provider: each role's value of the SAML attribute `Role`. */
export const samlAttributes = pulumi
    .output(federation.roles)
    .apply((roles) => Object.values(roles).map(({ samlAttribute }) => samlAttribute));
export const guardPolicy = federation.guardPolicy;
