/** Every export is a promise, so the package exports only what its manual shows, and the types that those need. */
import assert from "node:assert/strict";
import { it } from "mocha";
import ts from "typescript";
import { withAdvice } from "../../support/shared/advice";
import { isOwn, listEntryPoints } from "../../support/shared/releases/names";
import { readManual, selectShown } from "../../support/shared/releases/shown-names";

/** Whether the published declarations lack this node. */
function isHidden(node: ts.Node): boolean {
    const isPrivate =
        ts.isClassElement(node) && (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Private) !== 0;
    return (
        ts.isBlock(node) ||
        isPrivate ||
        ts.getJSDocTags(node).some(({ tagName }) => tagName.text === "internal")
    );
}

/** Returns the symbols, and all that their declarations name, at any depth. */
function findNeeded(symbols: readonly ts.Symbol[], checker: ts.TypeChecker): ReadonlySet<ts.Symbol> {
    const needed = new Set(symbols);
    const visit = (node: ts.Node): void => {
        if (isHidden(node)) return;
        const named = ts.isIdentifier(node) ? checker.getSymbolAtLocation(node) : undefined;
        if (named) needed.add(named.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(named) : named);
        node.forEachChild(visit);
    };
    // A set's iterator also visits what is added on the way.
    for (const { declarations = [] } of needed)
        for (const declaration of declarations) if (isOwn(declaration.getSourceFile())) visit(declaration);
    return needed;
}

it("each export is in the manual, or is a type that such an export of its subpath needs", () => {
    const manual = readManual();
    const entryPoints = listEntryPoints();
    assert.ok(entryPoints.flatMap(({ exported }) => exported).length > 200);
    const unneeded = entryPoints.flatMap(({ owner, exported, checker }) => {
        const [shown] = selectShown(
            [{ owner, kind: "exports", names: exported.map(([name]) => name) }],
            manual,
        );
        const isShown = (name: string): boolean => shown?.names.includes(name) === true;
        const needed = findNeeded(
            exported.filter(([name]) => isShown(name)).map(([, symbol]) => symbol),
            checker,
        );
        return exported
            .filter(
                ([name, symbol]) =>
                    !isShown(name) && (!needed.has(symbol) || symbol.flags & ts.SymbolFlags.Value),
            )
            .map(([name]) => `${owner}: ${name}`);
    });
    withAdvice("Show each of these exports on a page of docs/, or remove it from its file in sdk/.", () => {
        assert.deepEqual(unneeded, []);
    });
});
