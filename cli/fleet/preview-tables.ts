/** Shortens a preview's tables of who gains and loses access, so that all of them fit into one comment. */

/** Below this length, a table says nothing useful. With more tables than that allows, the total is exceeded. */
const MIN_TABLE_LENGTH = 400;
const NOTE_LENGTH = 60;

/** Gives each table an equal share of the total length. What a short table does not need goes to the longer ones. */
export function fitTables(tables: readonly string[], totalLength: number): readonly string[] {
    const fitted = [...tables];
    const shortestFirst = [...tables.entries()].sort(([, a], [, b]) => a.length - b.length);
    let remainingLength = totalLength;
    for (const [position, [index, table]] of shortestFirst.entries()) {
        const share = Math.floor(remainingLength / (tables.length - position));
        const shortened = shortenTable(table, Math.max(share, MIN_TABLE_LENGTH));
        fitted[index] = shortened;
        remainingLength -= shortened.length;
    }
    return fitted;
}

/** Cuts off the end. The counts and the losses come first. */
function shortenTable(table: string, maxLength: number): string {
    if (table.length <= maxLength) return table;
    const lines = table.slice(0, maxLength - NOTE_LENGTH).split("\n");
    const shown = lines.length > 1 ? lines.slice(0, -1) : lines;
    return [
        ...shown,
        `  … ${table.split("\n").length - shown.length} more lines are in the workflow's log`,
    ].join("\n");
}
