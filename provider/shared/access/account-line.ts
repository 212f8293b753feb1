/** Writes and finds the line below a table's heading that names the account, its region and the key's source. */

export interface AccountOrigin {
    readonly region: string;
    /** Completes "key from …", such as `OSC_ACCESS_KEY`. */
    readonly keySource?: string | undefined;
}

const ACCOUNT_LINE = /\n {2}\((account .*)\)$/m;

export function formatAccountLine(account: string, origin: AccountOrigin | undefined): string {
    const region = origin === undefined ? "" : `, region ${origin.region}`;
    const key = origin?.keySource === undefined ? "" : `, key from ${origin.keySource}`;
    return `  (account ${account}${region}${key})`;
}

export function insertAccountLine(table: string | undefined, line: string | undefined): string | undefined {
    return line === undefined ? table : table?.replace(/$/m, () => `\n${line}`);
}

/** Takes the account out of a table, so that the tables of several accounts can be compared. */
export function splitAccountLine(text: string): { table: string; account: string | undefined } {
    return { table: text.replace(ACCOUNT_LINE, ""), account: ACCOUNT_LINE.exec(text)?.[1] };
}
