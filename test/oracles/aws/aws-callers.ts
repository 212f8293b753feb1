/** Who AWS says has called, by its own tools: each signs a call through a profile. */
import type { ProgramResult } from "../../../tools/pulumi/processes";
import { findAwsCli } from "../../support/aws/aws-cli";
import { findGoReader, runTool } from "./aws-profile";

export type Caller = "the AWS CLI" | "the SDK for JavaScript" | "the SDK for Go";

/** Calls GetCallerIdentity; the answer is JSON with `Arn`. */
export type Call = (profile: string, environment: Readonly<Record<string, string>>) => Promise<ProgramResult>;

const NODE = `
const { GetCallerIdentityCommand, STSClient } = require("@aws-sdk/client-sts");
const client = new STSClient({ profile: process.argv[1] });
client.send(new GetCallerIdentityCommand()).then(({ Arn }) => console.log(JSON.stringify({ Arn })));
`;

/** The tool, installed or built where it is not there yet; or the reason why it is missing. */
export async function findCaller(
    caller: Caller,
): Promise<{ readonly call: Call } | { readonly missing: string }> {
    switch (caller) {
        case "the AWS CLI": {
            const found = await findAwsCli();
            const args = ["-m", "awscli", "sts", "get-caller-identity", "--output", "json", "--profile"];
            return "missing" in found ? found : { call: calling(found.python, args) };
        }
        case "the SDK for JavaScript":
            return { call: calling(process.execPath, ["-e", NODE]) };
        case "the SDK for Go": {
            const found = await findGoReader();
            return "missing" in found ? found : { call: calling(found.path, []) };
        }
    }
}

function calling(program: string, args: readonly string[]): Call {
    return (profile, environment) => runTool(program, [...args, profile], environment);
}
