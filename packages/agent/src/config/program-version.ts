/** The version of this program. A test checks that it equals the version of the package. */
export const programVersion = "0.1.0";
