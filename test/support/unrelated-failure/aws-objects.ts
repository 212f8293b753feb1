/** Keeps what the stand-in for AWS was told to write, apart from any stack's state, and answers lookups of grants from it. */
import type { HookRequest } from "../../../tools/pulumi/plugins/aws/hook";
import { ACCOUNT } from "../../../tools/pulumi/plugins/aws/names";
import { asProperties, type Properties } from "../../../tools/pulumi/plugins/values";
import { startHookServer, type HookServer } from "../aws/hook-server";
import { UNRELATED } from "./interruption";

/** The account has every role whose name starts with this. */
export const EXISTING = "existing";

export class AwsObjects {
    /** Runs before each operation on an unrelated bucket, which fails if this rejects. */
    public onUnrelated: ((operation: string) => Promise<void>) | undefined;
    readonly #objects = new Map<string, HookRequest>();

    serve(): Promise<HookServer> {
        return startHookServer(async (request) => {
            const { operation, type, id, state } = request;
            if (operation === "call") return this.#lookUp(type.slice(type.lastIndexOf(":") + 1), state);
            if (id.startsWith(UNRELATED)) await this.onUnrelated?.(operation);
            if (operation === "delete") this.#objects.delete(`${type} ${id}`);
            else this.#objects.set(`${type} ${id}`, request);
            return {};
        });
    }

    list(): Readonly<Record<string, Properties>> {
        return Object.fromEntries([...this.#objects].map(([key, { state }]) => [key, state]));
    }

    #lookUp(name: string, args: Properties): object {
        switch (name) {
            case "getRole":
                return this.#getRole(String(args.name));
            case "getRolePolicies":
                return {
                    policyNames: this.#find(/:RolePolicy$/, "role", args.roleName).map((each) => each.name),
                };
            case "getRolePolicyAttachments": {
                const attached = this.#find(/:RolePolicyAttachment$/, "role", args.roleName);
                return { attachedPolicies: attached.map(({ policyArn }) => ({ policyArn })) };
            }
            case "getSecurityGroupRules": {
                const groups = [asProperties([args.filters].flat()[0]).values].flat();
                const rules = groups.flatMap((group) => this.#find(/gressRule$/, "securityGroupId", group));
                return { id: "eu-west-3", ids: rules.map(({ id }) => id) };
            }
            case "getSecurityGroupRule": {
                const [egress] = this.#find(/EgressRule$/, "id", args.securityGroupRuleId);
                const [ingress] = this.#find(/IngressRule$/, "id", args.securityGroupRuleId);
                return { ...(egress ?? ingress), isEgress: egress !== undefined };
            }
            default:
                return {};
        }
    }

    #getRole(name: string): Properties {
        if (name.startsWith(EXISTING))
            return {
                name,
                arn: `arn:aws:iam::${ACCOUNT}:role/${name}`,
                assumeRolePolicy: '{"Statement":[]}',
            };
        const [role] = this.#find(/:Role$/, "name", name);
        if (role === undefined) throw new Error(`reading IAM Role (${name}): couldn't find resource`);
        return role;
    }

    #find(types: RegExp, property: string, value: unknown): readonly Properties[] {
        return [...this.#objects.values()]
            .filter(({ type }) => types.test(type))
            .map(({ id, state }): Properties => ({ ...state, id }))
            .filter((each) => each[property] === value);
    }
}
