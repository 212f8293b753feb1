/** Checks a planned change of the recovery shares, and names its next step, without calling the cluster. */
import { findChangedProperties, isSameJson } from "../../engine/changes";
import { hasUnknown, isKnown } from "../../engine/inputs";
import { isSecretInput } from "../../engine/secret-inputs";
import type { Message } from "../../shared/access/result";
import { describeGains } from "../../shared/access/text";
import type { PlannedInputs } from "../../engine/resource";
import { invalidInput } from "../../shared/errors";
import {
    formatPgpKeysRemedy,
    PGP_KEYS_NEEDED,
    RECOVERY_INPUTS,
    type VaultInitializationInputs,
} from "../initialization/inputs";
import { assertKeysCanEncrypt } from "../initialization/pgp";
import type { VaultInitializationState } from "../initialization/state";
import { describeHoldersStep, describeStart, SHARES_TITLE, describeUnknownShares } from "./messages";
import {
    buildRequest,
    fulfilsRequest,
    getLiveShares,
    hasDelivery,
    needsShareUpdate,
    type ShareInputs,
} from "./share-sets";
import { spellArgument } from "../../shared/text/naming";

type Planned = PlannedInputs<VaultInitializationInputs>;

/** @throws PortcullisError `InvalidInput` if the inputs ask for new shares that cannot be made */
export async function assertSharesCanChange(
    state: VaultInitializationState,
    planned: Planned,
    now: Date,
): Promise<void> {
    const inputs = pickKnownInputs(planned);
    const [property] = findChangedProperties(state, planned, RECOVERY_INPUTS);
    if (inputs === undefined || property === undefined) return;
    if (state.unfinished !== undefined)
        throw invalidInput(
            property,
            `${spellArgument(property)} differs from what the cluster was initialised with, and that initialisation is unfinished.`,
            "Restore the previous value, and run `pulumi up`. Change it afterwards.",
        );
    if (fulfilsRequest(getLiveShares(state), inputs)) return;
    if (inputs.pgpKeys === undefined) throw invalidInput(property, PGP_KEYS_NEEDED, formatPgpKeysRemedy());
    await assertKeysCanEncrypt(inputs.pgpKeys, state.product, now);
}

export function describeNextStep(
    state: VaultInitializationState,
    planned: Planned,
): Message | readonly Message[] | undefined {
    const inputs = pickKnownInputs(planned);
    const unknown = RECOVERY_INPUTS.filter((property) => hasUnknown(planned[property]));
    if (inputs === undefined) return describeGains(SHARES_TITLE, [], unknown);
    const keys = isSecretInput("pgpKeys", planned, state)
        ? []
        : [state.pgpKeys ?? [], inputs.pgpKeys ?? []].flat();
    const standingNote =
        !hasDelivery(state) && state.formerShares !== undefined ? describeUnknownShares() : undefined;
    if (!needsShareUpdate(state, planned)) return standingNote;
    const live = getLiveShares(state);
    const isSameRequest = isSameJson(buildRequest(state), buildRequest(inputs));
    if (isSameRequest && state.shareChange !== undefined) return describeHoldersStep(state);
    if (!fulfilsRequest(live, inputs))
        return isSameRequest && state.shareStep === "update"
            ? "This update continues the change of the recovery shares, and then says what the holders do next."
            : describeStart(live, inputs, keys);
    if (state.shareStep === undefined) return standingNote;
    return isSameRequest
        ? (standingNote ?? "This update records the live recovery shares. The holders have nothing to do.")
        : "This update cancels the change of the recovery shares. If the new shares are already verified, going back needs another replacement of the shares.";
}

function pickKnownInputs(planned: Planned): ShareInputs | undefined {
    const inputs: PlannedInputs<ShareInputs> = Object.fromEntries(
        RECOVERY_INPUTS.map((key) => [key, planned[key]]),
    );
    return isKnown<ShareInputs>(inputs) ? inputs : undefined;
}
