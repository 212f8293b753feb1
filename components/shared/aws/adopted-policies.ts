/** Refuses to import a KMS key or an IAM role whose policy or boundary would lose something (docs/adr/0081). */
import { hasUnknown } from "../../../provider/engine/inputs";
import { reviewAccess } from "../../../provider/shared/access/review";
import { tryParseJson } from "../../../provider/shared/json";
import { resolvePlanned } from "../arguments/planned-values";
import { readObject, type FindId } from "./adoption";
import { isObject } from "../arguments/type-guards";
import { createAwsLoader } from "../pulumi/aws";
import type { ComponentContext, DeployedContext } from "../children/context";
import { listLostStatements } from "../../../provider/shared/iam/statements";
import { report } from "../pulumi/warn";

const aws = createAwsLoader("This component");
const KEY_CLASSES = new Map<string, () => Parameters<typeof readObject>[0]>([
    ["aws:kms/key:Key", () => aws("kms/key").Key],
    ["aws:kms/replicaKey:ReplicaKey", () => aws("kms/replicaKey").ReplicaKey],
]);

/**
 * @param replacedSid a statement that the adoption is meant to replace
 * @internal
 */
export function withPolicyCheck(
    { name, parent, guard, readChildren }: DeployedContext & Pick<ComponentContext, "parent">,
    findId: FindId,
    allowLockout: string | undefined,
    replacedSid = "",
): FindId {
    return async (child) => {
        const [id, suffix] = [await findId(child), child.name.slice(name.length + 1)];
        const getKeyClass = KEY_CLASSES.get(child.type);
        if (!id || (!getKeyClass && child.type !== "aws:iam/role:Role")) return id;
        if ((await readChildren()).some((each) => each.suffix === suffix)) return id;
        const outputs = [getKeyClass ? "policy" : "assumeRolePolicy", "permissionsBoundary"];
        const { all: planned } = await resolvePlanned(outputs.map((key): unknown => child.props[key]));
        // The update compares what a preview does not know.
        if (!Array.isArray(planned) || hasUnknown(planned)) return id;
        const role = getKeyClass ? undefined : await aws("iam/getRole").getRole({ name: id }, { parent });
        const key = getKeyClass && (await readObject(getKeyClass(), { name, parent }, id, ["policy"]));
        const boundary = role?.permissionsBoundary;
        const document = tryParseJson(role?.assumeRolePolicy ?? String(key?.policy));
        const Statement = [isObject(document) ? document.Statement : []]
            .flat()
            .filter((each) => !isObject(each) || !replacedSid || each.Sid !== replacedSid);
        const items = listLostStatements({ Statement }, planned[0]);
        if (boundary && boundary !== planned[1]) items.push(`the boundary ${boundary}`);
        const fix = "give the component the arguments of its last deployment, and change them in a later one";
        const removals = [{ from: `${child.name} (${id})`, items, fix }];
        const change = { deployed: [], planned: [], protect: [], removals, allowLockout, now: new Date() };
        const { refusal, results } = reviewAccess({
            ...change,
            outcome: "It was not imported",
            isPartial: true,
        });
        if (refusal) await guard(() => Promise.reject(refusal));
        for (const result of results) report(result, parent, { isChange: true });
        return id;
    };
}
