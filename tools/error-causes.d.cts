/** The types of error-causes.cjs. */
export function includeCauses<Thrown>(error: Thrown): Thrown;
