/** The lock-out check on the real engine, through refactorings of a program in another language. */
import { testRefactoredWrapper } from "../../support/shared/components/refactored-wrapper";

testRefactoredWrapper({ isPlugin: true });
