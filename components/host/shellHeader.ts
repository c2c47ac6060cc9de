/** Removes the lines at the top of a shell file that only editors and shellcheck need. */
export function withoutHeader(text: string): string {
  return text.replace(/^(#!.*\n|# shellcheck .*\n|set -E?euo pipefail\n|\s*\n)+/, "").trimEnd();
}
