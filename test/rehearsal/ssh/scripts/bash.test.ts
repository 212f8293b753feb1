/** The workers' scripts with bash as `sh`, as on Amazon Linux and RHEL. */
import { describeScripts } from "../../../support/ssh/scripts/all";

describeScripts({ shell: "bash" });
