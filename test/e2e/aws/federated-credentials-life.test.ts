/** One ordinary life of FederatedCredentials, on the real providers. */
import { describeLife } from "../../support/aws/lives/life";
import { FEDERATED_CREDENTIALS } from "../../support/aws/federated-credentials-life";

describeLife(FEDERATED_CREDENTIALS);
