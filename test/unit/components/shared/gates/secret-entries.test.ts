/** An entry that is rebuilt from the deployed children stays hidden if it may have been a secret. */
import { expect, test } from "@jest/globals";
import { inheritSecrecy } from "../../../../../components/shared/access/secret-entries";
import type { Entry } from "../../../../../provider/shared/access/gate";

const admit = (who: string): Entry => ({ who, how: [], conditions: {} });
const toGates = (...entries: Entry[]) => [{ id: "main", title: "", entries, fix: "", recovery: "" }];

test.each([true, false])("the recorded gate has a secret: %p", (isSecret) => {
    const [gate] = inheritSecrecy(
        toGates(admit("ada"), admit("rebuilt")),
        toGates(admit("ada"), { ...admit("ben"), isSecret }),
    );
    expect(gate?.entries.map((entry) => entry.isSecret === true)).toEqual([false, isSecret]);
});
