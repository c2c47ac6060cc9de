/** Words of the frozen programs `FORMAT/exports.ts`, which are compiled and never run. */

/** A value that the program has. */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the caller names the type
export declare function a<T>(): T;

/** The program needs this value, with this type. */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the caller names the type
export declare function use<T>(value: T): void;
