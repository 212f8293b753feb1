/** Exports the types and functions that resolve an OUTSCALE account's settings. */
export { readStackSettings, loadAccountLocation, loadSettings, collectSettingsWarnings } from "./process";
export { hasProfileMarks, loadDefaultProfile, loadProfileCandidates, withDefaultProfile } from "./process";
export { AmbiguousProfile } from "./default-profile";
export { resolveLocation, resolveSettings } from "./resolve";
export type { AccountLocation, ArgumentSettings, OutscaleSettings, SettingSources } from "./settings";
export { describeRegionInUse } from "./region";
