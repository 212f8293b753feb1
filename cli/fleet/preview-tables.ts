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

/** Keeps the heading, and takes losses and gains in turn, so that neither hides the other. Other lines come last. */
function shortenTable(table: string, maxLength: number): string {
    if (table.length <= maxLength) return table;
    const lines = table.split("\n").map((line) => line.slice(0, maxLength / 3));
    const firstRow = lines.findIndex((line) => /^[-+~] /.test(line));
    const seen = { "+": 0, "-": 0, "~": 0 };
    const ranked = lines.map((line, index) => {
        const sign = line[0];
        const otherRank = index < firstRow ? 0 : lines.length;
        return { line, index, rank: sign === "+" || sign === "-" || sign === "~" ? ++seen[sign] : otherRank };
    });
    let room = maxLength - NOTE_LENGTH;
    const shown = ranked
        .sort((a, b) => a.rank - b.rank)
        .filter(({ line, rank }) => (room -= line.length + 1) >= 0 || rank === 1)
        .sort((a, b) => a.index - b.index);
    const note = `  … ${lines.length - shown.length} more lines are in the workflow's log`;
    return [...shown.map(({ line }) => line), note].join("\n");
}
