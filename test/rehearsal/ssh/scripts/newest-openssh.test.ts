/** The workers' scripts with the newest OpenSSH that conda-forge has. */
import { NEWEST_OPENSSH } from "../../../../tools/services/ssh/conda-openssh";
import { describeScripts } from "../../../support/ssh/scripts/all";

describeScripts({ shell: "dash", openSsh: NEWEST_OPENSSH });
