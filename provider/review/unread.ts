/** Names the changed resources that no reader knows, if their type or a changed input suggests that they give access. */
import { isDeepStrictEqual } from "node:util";
import { listDocumentInputs } from "../aws/access/resource-policies";
import { toList, toProperties, toWords, type Resource } from "../shared/grants/stack";
import { joinNames } from "../shared/text/join-names";
import type { Change } from "./plan-stacks";

/** Each is matched against the words of a type's module and name. */
const ACCESS_TYPE =
    /\b(iam|rbac|sso\w*|identity\w*|role|polic(y|ies)|permissions?|grant|acl|access|auth\w*|member\w*|binding|assignment|user|group|team|credentials?|token|password|firewall|security (group )?rule|ingress|shar(e|ing)|principal|trust|collaborator|(deploy|api|ssh) key|key pair|service account|function url|peering)\b/;
const OTHER_MEANING =
    /\b((log|target|subnet|parameter|option|placement|node|resource|scaling|autoscaling|deployment|replication|schedule|consumer|instance|endpoint|work|rule) ?groups?|(lifecycle|scaling|autoscaling|cache|request|headers|redrive( allow)?|backup|retention|alert) policy|user pool domain|random password|random)\b/g;
/** These can create anything. */
const OPAQUE_TYPE =
    /^(kubernetes:helm\.sh\/v3:Release|aws:cloud(formation\/stack|control\/)|command:|pulumi-nodejs:dynamic|pulumi-python:dynamic)/;
const VAULT_DATA = /^vault:(kv\/|generic\/secret:|index\/(mount|audit|namespace):)/;

const DESCRIPTIVE_INPUT = /^(tags(All)?|labels|description|__defaults|__provider)$/;
/** These give access wherever they are set. The second kind is only named if it changes. */
const OPENING_INPUT =
    /^(acl|grants?|publiclyAccessible|authorization(Type)?|managedPolicyArns|permissions?)$/;
const ACCESS_INPUT =
    /^(role|\w*[rR]oleArn|iamInstanceProfile|\w*[sS]ecurityGroup\w*|allowed\w+|\w*[cC]idrs|\w*[pP]ublic\w*|auth\w+)$/;

function suggestsAccess(type: string): boolean {
    if (type.startsWith("pulumi:")) return false;
    if (type.startsWith("vault:")) return !VAULT_DATA.test(type);
    const [, module = "", name = ""] = type.split(":");
    const words = toWords(`${module.split(/[/.]/)[0] ?? ""} ${name}`).replaceAll(OTHER_MEANING, "");
    return OPAQUE_TYPE.test(type) || ACCESS_TYPE.test(words);
}

function listChanged({ before, after, resource }: Change): readonly string[] {
    const [last, next] = [before?.inputs ?? {}, after?.inputs ?? {}];
    const differs = (key: string): boolean => {
        const strip = (value: unknown) =>
            key === "metadata" ? { ...toProperties(value), labels: null } : value;
        return key === "metadata" || resource.changed === undefined
            ? !isDeepStrictEqual(strip(last[key]), strip(next[key]))
            : resource.changed.includes(key);
    };
    const all = [...Object.keys({ ...last, ...next }), ...(resource.changed ?? [])];
    return [...new Set(all)].filter((key) => !DESCRIPTIVE_INPUT.test(key) && differs(key));
}

/** @param isRead whether a reader knows the resource. The reader of documents leaves the other inputs unread. */
export function describeUnread(change: Change, isRead: boolean): string | undefined {
    const { op, before, after, resource } = change;
    const documents = [before, after].flatMap((side: Resource | undefined) =>
        side ? listDocumentInputs(side) : [],
    );
    const isOnlyDocument = documents.length > 0 && !/^aws:(iam|ssoadmin)\//.test(resource.type);
    if (op === "retain" || (isRead && !isOnlyDocument)) return undefined;
    const subject = `the ${resource.type.slice(resource.type.lastIndexOf(":") + 1)} "${resource.name}"`;
    const changed = listChanged(change).filter((key) => !documents.includes(key));
    const verb = { create: "created", delete: "deleted" }[op];
    if (!isRead && suggestsAccess(resource.type) && (verb !== undefined || changed.length > 0))
        return `${subject} is ${verb ?? "changed"}, and may give access`;
    const isSet = (key: string) =>
        toList(resource.inputs[key]).some((value) => value !== false && value !== "private");
    const inputs = changed.filter((key) =>
        verb === undefined
            ? OPENING_INPUT.test(key) || ACCESS_INPUT.test(key)
            : OPENING_INPUT.test(key) && isSet(key),
    );
    return inputs.length === 0 ? undefined : `${joinNames(inputs)} of ${subject} may give access`;
}
