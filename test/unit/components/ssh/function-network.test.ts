/** The warning about functions in subnets without a way out. */
import { afterEach, expect, jest, test } from "@jest/globals";
import { SshCertificates } from "../../../../components/ssh/ssh-certificates/ssh-certificates";
import { SshKeyRotation } from "../../../../components/ssh/ssh-key-rotation/ssh-key-rotation";
import { preview } from "../../../../sdk/testing";

const network = { vpc: { subnetIds: ["subnet-0a"], securityGroupIds: ["sg-0a"] }, assumeReachable: ["ec2"] };

function answerAsDefaultVpc({ token }: { readonly token: string }) {
    if (token.endsWith(":getVpcEndpoint")) throw new Error("no matching EC2 VPC Endpoint found");
    return token.endsWith(":getRouteTable")
        ? { routes: [{ cidrBlock: "0.0.0.0/0", gatewayId: "igw-1" }] }
        : undefined;
}

afterEach(() => {
    jest.restoreAllMocks();
});

test.each<[string, () => unknown]>([
    ["secretsmanager", () => new SshKeyRotation("ssh", { ...network, user: "ops" }).urn],
    ["kms", () => new SshCertificates("ssh", { ...network, authorities: ["a"], principals: ["ops"] }).urn],
])("a function that needs %s gets a warning only in a public subnet", async (service, program) => {
    for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
    expect((await preview(program)).warnings).toEqual([]);
    expect((await preview(program, { mocks: { call: answerAsDefaultVpc } })).warnings).toEqual([
        expect.stringContaining(
            `no public address. So functions there may not reach ${service}, ssm, dynamodb.`,
        ),
    ]);
});
