/** Defines the result of a restore that can be shown neither to have happened, nor not to have. */
import { PortcullisError } from "../../../../provider/shared/errors";

/** The code with which `portcullis status` also says that something could not be checked. */
export const UNKNOWN_EXIT_CODE = 21;

export const CHECK_FIRST =
    "Before you try again, read something that has changed since the snapshot was taken.";

export class RestoreUnknown extends PortcullisError {
    /** @param isSealed whether the server is known to wait for its unseal keys */
    constructor(
        public readonly reason: string,
        remedy: string,
        public readonly isSealed = false,
    ) {
        super({
            code: "ProofFailed",
            problem: `It is unknown whether the snapshot was restored. ${reason}`,
            remedy,
        });
        this.name = "RestoreUnknown";
    }
}
