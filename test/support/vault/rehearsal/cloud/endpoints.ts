/** How nodes and pods find the mocks of AWS and of the instance metadata. */
import { AWS_ADDRESS, METADATA_ADDRESS } from "./vpc";

const AWS_URL = `https://${AWS_ADDRESS}`;

const ENDPOINTS = {
    AWS_ENDPOINT_URL: AWS_URL,
    AWS_ENDPOINT_URL_AUTO_SCALING: AWS_URL,
    AWS_ENDPOINT_URL_EC2: AWS_URL,
    AWS_ENDPOINT_URL_SECRETS_MANAGER: AWS_URL,
    AWS_KMS_ENDPOINT: AWS_URL,
};

export const NODE_SETTINGS = {
    ...ENDPOINTS,
    AWS_ENDPOINT_URL_CLOUDWATCH: AWS_URL,
    AWS_ENDPOINT_URL_CLOUDWATCH_LOGS: AWS_URL,
    AWS_ENDPOINT_URL_KMS: AWS_URL,
    AWS_ENDPOINT_URL_S3: AWS_URL,
    AWS_EC2_METADATA_SERVICE_ENDPOINT: `http://${METADATA_ADDRESS}`,
    // The SDK of the servers' built-in seal ignores the setting above. This one gives it the same session of the role.
    AWS_CONTAINER_CREDENTIALS_FULL_URI: `https://${METADATA_ADDRESS}/`,
};

export const POD_SETTINGS = { ...ENDPOINTS, AWS_EC2_METADATA_DISABLED: "true" };

/** The servers do not take a setting for these two services, so their names lead to the mock. */
export function listAwsNames(region: string): readonly string[] {
    return ["ec2", "sts"].map((service) => `${service}.${region}.amazonaws.com`);
}
