import assert from "node:assert/strict";
import { withPlainStacks } from "../../../components/stack/plainStacks";

describe("withPlainStacks", () => {
  const format: unknown = Reflect.get(Error, "prepareStackTrace");
  beforeEach(() => (Error.prepareStackTrace = () => "mapped"));
  afterEach(() => Reflect.set(Error, "prepareStackTrace", format));

  it("maps no trace that is read meanwhile", () => {
    assert.match(
      withPlainStacks(() => new Error("of a promise").stack ?? ""),
      /plainStacks\.spec/,
    );
  });

  it("maps the trace of an error that leaves it", () => {
    assert.throws(
      () =>
        withPlainStacks(() => {
          throw new Error("a bug");
        }),
      { stack: "mapped" },
    );
  });
});
