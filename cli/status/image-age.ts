/** Reports the age of each Vault cluster's machine image, because only a new image patches its nodes. */
import type { StateDetails } from "../../provider/engine/state/exported-state";
import { mapNamings } from "../../provider/engine/engine-names";
import { filterByToken, parseComponentUrn } from "../../provider/engine/state/stored-resources";
import { imageAgeSchema, type ImageAge } from "../../provider/vault/nodes/image-age";
import { locatePage } from "../../provider/shared/manual";
import { nameArgument, withNaming } from "../../provider/shared/text/naming";
import type { Finding } from "./report";
import { DAY_MS } from "../../provider/shared/duration";

export const IMAGE_TOPIC = "image";

const MAX_AGE_DAYS = 90;
const MANUAL = `See "Patch the nodes" in ${locatePage("docs/operate/vault.md")}.`;
const RECORD_STEP = "Run `pulumi up`, which records the image's date.";

function formatChoiceStep(source: ImageAge["source"]): string {
    return {
        ubuntu: `Set ${nameArgument("image")} to the newer one that \`pulumi preview\` names.`,
        search: `Publish a patched image that ${nameArgument("image.name")} matches.`,
        id: `Set ${nameArgument("image.id")} to a patched image.`,
    }[source];
}

function formatReplacementStep(replacement: ImageAge["replacement"]): string {
    return {
        rolling: "Run `pulumi up` until all nodes are replaced.",
        manual: `Remove ${nameArgument("upgrades.rolling", "false")}, and run \`pulumi up\`.`,
        never: "The only node is never replaced: run `pulumi destroy`, which loses Vault's data, and `pulumi up`.",
    }[replacement];
}

type Assessment = Omit<Finding, "component" | "topic">;

export function checkImageAges({ state, components, outputs }: StateDetails, now: Date): readonly Finding[] {
    const releases = filterByToken(state.resources, "vault:NodeRelease");
    const namings = mapNamings(components);
    return components.flatMap((urn): Finding[] => {
        const component = parseComponentUrn(urn);
        if (component?.type !== "VaultCluster") return [];
        const age = imageAgeSchema.safeParse(outputs.get(urn)?.imageAge).data;
        const assessment = age
            ? withNaming(namings.get(urn), () => assessRecord(age, now))
            : assessName(releases.find(({ parent }) => parent === urn)?.outputs.image, now);
        return [{ component: component.name, topic: IMAGE_TOPIC, ...assessment }];
    });
}

function assessRecord({ source, replacement, declared, others }: ImageAge, now: Date): Assessment {
    const times = [declared, ...others].map((date) => Date.parse(date));
    // A date that is well in the future says as little as a missing one.
    const known = times.filter((time) => time < now.getTime() + DAY_MS);
    const oldest = Math.min(...known);
    const replacementStep = `${formatReplacementStep(replacement)} ${MANUAL}`;
    if (isOld(oldest, now)) {
        const choice = isOld(Date.parse(declared), now)
            ? formatChoiceStep(source)
            : "A newer image is declared, but not all nodes ran it after the last deployment.";
        return describeOld(oldest, now, `${choice} ${replacementStep}`);
    }
    if (known.length === times.length) return { state: "ok", ...describeAge(oldest, now) };
    return others.length === 0
        ? describeUnknown("the state has no valid date for it", RECORD_STEP)
        : describeUnknown("some nodes may not run the declared image", replacementStep);
}

/** Older releases stored only the declared image's name. Canonical's serial shows that it is old, but nodes may be older. */
function assessName(name: unknown, now: Date): Assessment {
    const serial = typeof name === "string" ? /^ubuntu\/.*-server-(\d{4})(\d\d)(\d\d)\b/.exec(name) : null;
    const time = Date.parse(serial?.slice(1).join("-") ?? "");
    return isOld(time, now)
        ? describeOld(time, now, `Move to a newer image. ${MANUAL}`)
        : describeUnknown("an older release deployed them, or no deployment has finished", RECORD_STEP);
}

function isOld(time: number, now: Date): boolean {
    return now.getTime() - time > MAX_AGE_DAYS * DAY_MS;
}

function describeAge(time: number, now: Date): Pick<Finding, "text" | "at"> {
    const days = Math.max(0, Math.floor((now.getTime() - time) / DAY_MS));
    const at = new Date(time).toISOString();
    return {
        text: `The nodes' image is ${days} ${days === 1 ? "day" : "days"} old (${at.slice(0, 10)}).`,
        at,
    };
}

function describeOld(time: number, now: Date, steps: string): Assessment {
    return {
        state: "attention",
        ...describeAge(time, now),
        remedy: `Only a new image patches nodes. ${steps}`,
    };
}

function describeUnknown(reason: string, remedy: string): Assessment {
    return { state: "unknown", text: `The age of the nodes' image is unknown: ${reason}.`, remedy };
}
