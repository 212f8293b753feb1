/** The workers' scripts with BusyBox's shell and tools. */
import { describeScripts } from "../../../support/ssh/scripts/all";

describeScripts({ shell: "busybox" });
