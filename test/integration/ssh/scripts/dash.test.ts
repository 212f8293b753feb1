/** The workers' scripts with dash as `sh`, as on Debian and Ubuntu. */
import { describeScripts } from "../../../support/ssh/scripts/all";

describeScripts({ shell: "dash" });
