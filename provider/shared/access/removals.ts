/** Describes what an update would remove from objects that it takes over, which needs a confirmation (docs/adr/0082). */
import { toShortLine } from "../text/one-line";
import { wrapText } from "../text/wrap";
import { LINE_WIDTH } from "./table";

export interface Removal {
    /** The object, such as `the role "deploy"`. */
    readonly from: string;
    /** What it has, and the program does not declare. It may be empty. */
    readonly items: readonly string[];
    /** Completes "To fix it:". */
    readonly fix: string | readonly string[];
}

/** Names every item, however many there are: the confirmation covers them all. */
export function formatRemoval({ from, items }: Removal): readonly string[] {
    const lines = items.flatMap((item) =>
        wrapText(item, LINE_WIDTH - 6).map((line, index) => `  ${index === 0 ? "-" : " "} ${line}`),
    );
    return [`  From ${toShortLine(from)}:`, ...lines];
}
