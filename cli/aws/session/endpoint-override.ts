/** Reads a custom AWS STS endpoint from the environment. Ignores AWS profiles, to keep cached logins fast. */

/** Returns the name of the variable that sets the endpoint, following the AWS CLI's rules. */
export function findEndpointVariable(
    environment: NodeJS.ProcessEnv = process.env,
    service = "STS",
): string | undefined {
    if (environment.AWS_IGNORE_CONFIGURED_ENDPOINT_URLS?.toLowerCase() === "true") return undefined;
    return [`AWS_ENDPOINT_URL_${service}`, "AWS_ENDPOINT_URL"].find(
        (name) => (environment[name] ?? "") !== "",
    );
}

export function readEndpointOverride(environment: NodeJS.ProcessEnv = process.env): string | undefined {
    const variable = findEndpointVariable(environment);
    return variable === undefined ? undefined : environment[variable];
}
