/** Selects test files by suite (unit, e2e, …) and by product area (vault, ssh, …), which are folders in their paths. */

/** A test that is in no product area's folder belongs to "shared". */
export const PRODUCT_AREAS = [
    "outscale",
    "pki",
    "vault",
    "kubernetes",
    "aws",
    "ssh",
    "cloudhsm",
    "fleet",
    "shared",
] as const;
export type ProductArea = (typeof PRODUCT_AREAS)[number];

/**
 * The "explore" suite interrupts deployments and reorders their steps. The "rehearsal" suite runs slow scenarios with
 * real Pulumi providers.
 */
export const TEST_SUITES = ["unit", "explore", "integration", "e2e", "rehearsal"] as const;
export type TestSuite = (typeof TEST_SUITES)[number];

/** Returns the suite of a test file, from `test/<suite>/…`, or undefined if the path is not a test file. */
export function getTestSuite(path: string): TestSuite | undefined {
    const [top, suite] = path.split("/");
    return top === "test" && path.endsWith(".test.ts")
        ? TEST_SUITES.find((name) => name === suite)
        : undefined;
}

/**
 * Returns the first product area among the path's folders, starting after `test/<suite>/`. A unit test's path has one
 * more folder to skip, the source folder under test, as in `test/unit/provider/vault/…`.
 */
export function getProductArea(path: string): ProductArea {
    const folders = path.split("/").slice(getTestSuite(path) === "unit" ? 3 : 2, -1);
    for (const folder of folders) {
        const area = PRODUCT_AREAS.find((name) => name === folder);
        if (area !== undefined) return area;
    }
    return "shared";
}

/** Returns the sorted test files of the given suites and areas. An empty list of areas selects all. */
export function selectTests(
    paths: readonly string[],
    suites: readonly TestSuite[],
    areas: readonly ProductArea[] = [],
): readonly string[] {
    return paths
        .filter((path) => {
            const suite = getTestSuite(path);
            if (suite === undefined || !suites.includes(suite)) return false;
            return areas.length === 0 || areas.includes(getProductArea(path));
        })
        .sort();
}

/** The slower tests that `npm test` includes. They are listed by path, so that the run fails if one is moved. */
const CORE_SCENARIO_TESTS = ["test/explore/outscale/explore.test.ts", "test/e2e/outscale/main-job.test.ts"];

/** Unit tests that take components through many runs. */
const SLOW_UNIT_TESTS = [
    "test/unit/components/pki/offline-authority/trust.test.ts",
    "test/unit/components/shared/ordinary-changes.test.ts",
    "test/unit/sdk/plugin/construct.test.ts",
    "test/unit/sdk/testing/components.test.ts",
];

/** Returns the tests of `npm test`, which cover the features on README's first screen in a few minutes. */
export function selectFastTests(paths: readonly string[]): readonly string[] {
    const unitTests = selectTests(paths, ["unit"], ["outscale", "pki", "shared"]);
    // Tests of the emulators and of the test tools run only in `npm run check`.
    const productTests = unitTests.filter((path) =>
        /^test\/unit\/(provider|components|sdk|cli|generated)\//.test(path),
    );
    return [...productTests.filter((path) => !SLOW_UNIT_TESTS.includes(path)), ...CORE_SCENARIO_TESTS];
}
