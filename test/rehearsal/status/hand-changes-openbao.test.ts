/** Changes by hand in OpenBao, on the real engine and provider. */
import { findOpenBao } from "../../../tools/services/vault/programs";
import { describeVaultChanges } from "../../support/status/hand-changes/vault";

describeVaultChanges("OpenBao", findOpenBao);
