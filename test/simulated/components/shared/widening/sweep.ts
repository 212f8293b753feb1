/** What the sweep of widening changes knows about a component, and how it reads the comment on a preview. */
import { formatPreviewComment } from "../../../../../cli/fleet/preview-comment";
import type { DeployOptions, Preview } from "../../../../../sdk/testing";
import { printPlan } from "../../../../support/fleet/previews";

type Changes = object | (() => object);

/** Two versions of the arguments, each on top of `base`, and a part of the `+` row that names the gain. */
export type Widening = readonly [before: Changes, after: Changes, shown: string];

/**
 * Each key has paths of arguments, separated by spaces. `a.{b,c}` stands for `a.b a.c`, and `*` for a label. A path
 * that ends in `.**` has all arguments below it that no other key names. Every other argument has the tag `@noGain`.
 */
export interface Sweep {
    readonly base: () => object;
    readonly options?: () => DeployOptions;
    /** The arguments whose change can admit someone new, give more rights, or lengthen a credential's life. */
    readonly widens: Readonly<Record<string, Widening>>;
    /** The arguments that are only passed on, with the component in whose sweep they are. */
    readonly passes?: Readonly<Record<string, string>>;
}

/** Returns the heading of the comment on a mocked preview, and the `+` rows and warnings that it shows unfolded. */
export function commentOn({ messages, warnings }: Pick<Preview, "messages" | "warnings">) {
    const output = printPlan([...messages, ...warnings.map((text) => `warning: ${text}`)]);
    const [visible = ""] = formatPreviewComment({ stack: "prod", outcome: "success", output }).split(
        "<details>",
    );
    return {
        visible,
        heading: /^### .*/m.exec(visible)?.[0] ?? "",
        gains: (visible.match(/(?<=^[+~] ).*/gm) ?? []).map((row) => row.trim()).join(" "),
    };
}
