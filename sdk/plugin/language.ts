/**
 * Makes this process's messages use the names of the project's language. A process imports it first, because constants
 * of other modules name arguments too.
 */
import { PACKAGE } from "../../provider/engine/engine-names";
import { setLanguage } from "../../provider/shared/text/naming";
import { readProject } from "./project";
import { readGeneratedSchema } from "./schema";
import { createSpelling } from "./spelling";

setLanguage({
    spell: createSpelling(readProject(process.cwd()).runtime, readGeneratedSchema),
    settingsNamespace: PACKAGE,
});
