/** Changes by hand in Vault, AWS and OUTSCALE, on the real engine and providers. CI has OpenBao. */
import { findVault } from "../../../tools/services/vault/programs";
import { describeAwsChanges } from "../../support/status/hand-changes/aws";
import { describeOutscaleChanges } from "../../support/status/hand-changes/outscale";
import { describeVaultChanges } from "../../support/status/hand-changes/vault";

describeVaultChanges("HashiCorp Vault", findVault);
describeAwsChanges();
describeOutscaleChanges();
