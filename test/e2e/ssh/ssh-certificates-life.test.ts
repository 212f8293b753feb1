/** One ordinary life of SshCertificates, on the real providers. */
import { describeLife } from "../../support/aws/lives/life";
import { SSH_CERTIFICATES } from "../../support/ssh/ssh-certificates-life";

describeLife(SSH_CERTIFICATES);
