/** The entry point `pulumi-portcullis/testing`, for unit tests of programs that use this package. */
export type { Caller } from "../../provider/shared/access/admits";
export { createMocks, type PortcullisMocks } from "./create-mocks";
export { deploy, type DeployOptions, type Program, type TestStack } from "./deploy";
export type { AdmitsOptions, Deployment, DeployedResource } from "./deployment";
export { DeploymentError } from "./deployment-error";
export type { MockOptions, OwnMocks } from "./options";
export { preview, type PlannedChange, type Preview } from "./preview";
