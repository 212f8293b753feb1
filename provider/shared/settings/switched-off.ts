/** Recognises the values with which people switch an environment variable off. */

export function isSwitchedOff(value = ""): boolean {
    return /^(|0|f|false|no|off)$/i.test(value.trim());
}
