/** Validates the two-letter country codes (ISO 3166-1) used in certificate subjects. */
import { invalidInput } from "../../provider/shared/errors";
import { parsedText } from "../shared/arguments/fields";

/** Region codes that Unicode defines but ISO 3166-1 does not assign to a country. */
const UNASSIGNED = "AC CP CQ DG EA EU EZ IC QO TA UN XA XB XK ZZ".split(" ");

/** The languages in which a country's name is recognised, in order to suggest its code. */
const LANGUAGES = ["en", "fr", "de", "es", "it", "pt", "nl"];

const regionNames = LANGUAGES.map(
    (language) => new Intl.DisplayNames([language], { type: "region", fallback: "none" }),
);

/** Checks whether the text is a currently assigned country code, in capitals. */
export function isCountryCode(text: string): boolean {
    return (
        /^[A-Z]{2}$/.test(text) &&
        !UNASSIGNED.includes(text) &&
        // Reject withdrawn codes, which Intl replaces with their successors. "und" means "undetermined language".
        Intl.getCanonicalLocales(`und-${text}`)[0] === `und-${text}` &&
        regionNames[0]?.of(text) !== undefined
    );
}

export function listCountryCodes(): readonly string[] {
    const letters = Array.from({ length: 26 }, (_, index) => String.fromCharCode(65 + index));
    return letters.flatMap((first) => letters.map((second) => first + second)).filter(isCountryCode);
}

/**
 * Returns the text if it is a valid country code.
 *
 * @throws PortcullisError `InvalidInput`, which suggests the code if the text is a country's name
 */
export function validateCountryCode(text: string, property: string): string {
    if (isCountryCode(text)) return text;
    const suggestedCode = suggestCode(text);
    throw invalidInput(
        property,
        `Invalid country code ${JSON.stringify(text.slice(0, 40))}.`,
        suggestedCode === undefined
            ? 'Use two capital letters (ISO 3166), for example "FR".'
            : `Use ${JSON.stringify(suggestedCode)}, the ISO 3166 code.`,
    );
}

export const countryField = parsedText((text) => validateCountryCode(text, "country"));

function suggestCode(text: string): string | undefined {
    const query = normaliseName(text);
    const upperCase = text.trim().toUpperCase();
    if (isCountryCode(upperCase)) return upperCase;
    if (/^[A-Z]{2}$/.test(upperCase)) {
        const successor = Intl.getCanonicalLocales(`und-${upperCase}`)[0]?.slice("und-".length);
        if (successor !== undefined && isCountryCode(successor)) return successor;
    }
    return listCountryCodes().find((code) =>
        regionNames.some((displayNames) => normaliseName(displayNames.of(code) ?? "") === query),
    );
}

/** Removes accents and surrounding spaces, and converts to lower case. */
function normaliseName(text: string): string {
    return text.normalize("NFD").replace(/\p{M}/gu, "").trim().toLowerCase();
}
