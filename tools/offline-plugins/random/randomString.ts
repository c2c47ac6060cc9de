/** `random:index/randomString:RandomString` (hashicorp/terraform-provider-random: resource_string.go). */
import { generatedResource } from "../protocol/generated";
import type { Resource } from "../protocol/resource";
import { lettersAndDigits, randomText } from "./randomPassword";

/** A text of letters and digits that is no secret; it is its own id. */
export const randomString: Resource = generatedResource({
  ...randomText,
  optional: [...randomText.optional, "keepers"],
  async generate({ length }) {
    const result = lettersAndDigits(length);
    return { id: result, computed: { result, __meta: '{"schema_version":"2"}' } };
  },
});
