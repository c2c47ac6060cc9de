/**
 * Runs a function that makes many resources. The SDK formats a stack trace for each of their promises, and looking each frame up in the source
 * maps takes a third of the program's time. V8 formats a trace when it is first read, so an error that leaves the function is mapped as usual.
 */
export function withPlainStacks<T>(make: () => T): T {
  const format: unknown = Reflect.get(Error, "prepareStackTrace");
  Reflect.set(Error, "prepareStackTrace", undefined);
  try {
    return make();
  } finally {
    Reflect.set(Error, "prepareStackTrace", format);
  }
}
