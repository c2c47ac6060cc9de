/** `RandomPassword` and `RandomString`, by the rules of the random provider behind pulumi-random. */
import assert from "node:assert/strict";
import { isSecret, UNKNOWN, type Props } from "../../tools/offline-plugins/protocol/values";
import { randomPassword } from "../../tools/offline-plugins/random/randomPassword";
import { randomString } from "../../tools/offline-plugins/random/randomString";
import { created, difference, open, refused } from "./support/calls";

const INPUTS = { length: 24, special: false };

describe("plugins: random.RandomPassword", () => {
  it("has a secret result of all letters and digits, and an id that says nothing", async () => {
    const known = await created(randomPassword, { ...INPUTS, length: 2000 });
    const result = String(open(known)["result"]);
    assert.match(result, /^[A-Za-z0-9]{2000}$/);
    assert.equal(new Set(result).size, 62);
    assert.equal(known.id, "none");
    assert.equal(isSecret(known.state["result"]), true);
  });

  it("has the provider's defaults in its state", async () => {
    const { state } = await created(randomPassword, INPUTS, { preview: true });
    const { result, ...rest } = state;
    assert.equal(isSecret(result), true);
    assert.deepEqual(rest, {
      ...INPUTS,
      upper: true,
      lower: true,
      number: true,
      numeric: true,
      minUpper: 0,
      minLower: 0,
      minNumeric: 0,
      minSpecial: 0,
    });
  });

  it("is replaced when an input changes, and only then", async () => {
    const known = await created(randomPassword, INPUTS);
    const replaces = (more: Props) => difference(randomPassword, known, { ...INPUTS, ...more }).replaces;
    assert.deepEqual(replaces({}), []);
    assert.deepEqual(replaces({ length: 9 }), ["length"]);
    assert.deepEqual(replaces({ length: UNKNOWN }), ["length"]);
  });

  it("refuses arguments that only the official plugin has", () => {
    assert.deepEqual(refused(randomPassword, { length: 8 }), ["special"]);
    assert.deepEqual(refused(randomPassword, { ...INPUTS, special: true }), ["special"]);
    assert.deepEqual(refused(randomPassword, { ...INPUTS, keepers: { a: "1" } }), ["keepers"]);
  });
});

describe("plugins: random.RandomString", () => {
  it("has a result that is no secret, and is its own id", async () => {
    const { id, state } = await created(randomString, { length: 16, special: false });
    assert.match(id, /^[A-Za-z0-9]{16}$/);
    assert.equal(state["result"], id);
  });

  it("is replaced when a keeper changes", async () => {
    const inputs = (hosts: string) => ({ ...INPUTS, keepers: { hosts } });
    const known = await created(randomString, inputs("a"));
    assert.deepEqual(difference(randomString, known, inputs("a")).replaces, []);
    assert.deepEqual(difference(randomString, known, inputs("b")).replaces, ["keepers"]);
  });
});
