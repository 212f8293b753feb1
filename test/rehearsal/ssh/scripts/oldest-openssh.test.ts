/** The workers' scripts with the oldest OpenSSH that conda-forge has. */
import { OLDEST_OPENSSH } from "../../../../tools/services/ssh/conda-openssh";
import { describeScripts } from "../../../support/ssh/scripts/all";

describeScripts({ shell: "bash", openSsh: OLDEST_OPENSSH });
