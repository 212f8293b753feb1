/** Formats rows of text as aligned columns that fit the width of a terminal. */
import { escapeControls } from "../../../provider/shared/text/escape-controls";
import { wrapText } from "../../../provider/shared/text/wrap";

/** A cell with a style, such as a colour. The style is applied after the text has been measured. */
export interface StyledCell {
    readonly text: string;
    readonly style: (text: string) => string;
}

const COLUMN_GAP = 2;
/** The last column gets at least this width, even if the lines then exceed the terminal's width. */
const MIN_LAST_COLUMN_WIDTH = 30;

/** Aligns the cells in columns, and escapes control characters. The last column is wrapped to fit `width`. */
export function formatColumns(
    rows: readonly (readonly (string | StyledCell)[])[],
    indent: number,
    width: number,
): readonly string[] {
    const textRows = rows.map((row) =>
        row.map((cell) => escapeControls(typeof cell === "string" ? cell : cell.text)),
    );
    const lastColumnIndex = textRows.reduce((max, row) => Math.max(max, row.length), 0) - 1;
    const leadingWidths = Array.from({ length: Math.max(lastColumnIndex, 0) }, (_, column) =>
        textRows.reduce((max, row) => Math.max(max, row[column]?.length ?? 0), 0),
    );
    const lastOffset = leadingWidths.reduce((sum, columnWidth) => sum + columnWidth + COLUMN_GAP, indent);
    const lastWidth = Math.max(MIN_LAST_COLUMN_WIDTH, width - lastOffset);
    return textRows.flatMap((row, index) => {
        const leadingCells = leadingWidths.map((columnWidth, column) => {
            const text = row[column] ?? "";
            const cell = rows[index]?.[column];
            const styled = typeof cell === "object" ? cell.style(text) : text;
            return `${styled}${" ".repeat(columnWidth + COLUMN_GAP - text.length)}`;
        });
        const [firstLine = "", ...otherLines] = wrapText(row[lastColumnIndex] ?? "", lastWidth);
        return [firstLine, ...otherLines].map((line, lineIndex) =>
            `${lineIndex === 0 ? " ".repeat(indent) + leadingCells.join("") : " ".repeat(lastOffset)}${line}`.trimEnd(),
        );
    });
}
