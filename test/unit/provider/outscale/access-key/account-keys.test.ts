/** The list of an account's keys is whole, or there is none: a key that it missed would escape the audit. */
import { expect, it } from "@jest/globals";
import { listVisibleKeys } from "../../../../../provider/outscale/access-key/account-keys";
import { startProcess } from "../../../../support/outscale/outscale";
import { accountWithClock } from "./access-key-fixture";

it("fails if OUTSCALE announces more users than it returns", async () => {
    let pages = 0;
    const forge = (call: string, body: string): string =>
        call === "ReadUsers" && (pages += 1) < 5
            ? body.replace('"HasMoreItems":false', '"HasMoreItems":true')
            : body;
    const { client } = startProcess(accountWithClock().account, { forge }).context;
    await expect(listVisibleKeys(client)).rejects.toThrow("does not return the others");
});
