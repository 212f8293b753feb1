/** Puts each argument's name in « and ». Import it first, because constants are spelt when their module loads. */
import { setLanguage } from "../../../../provider/shared/text/naming";

setLanguage({ spell: (path) => `«${path}»`, settingsNamespace: "outscale" });

export const MARK = "«";
