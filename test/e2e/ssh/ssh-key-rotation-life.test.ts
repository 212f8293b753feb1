/** One ordinary life of SshKeyRotation, on the real providers. */
import { describeLife } from "../../support/aws/lives/life";
import { SSH_KEY_ROTATION } from "../../support/ssh/ssh-key-rotation-life";

describeLife(SSH_KEY_ROTATION);
