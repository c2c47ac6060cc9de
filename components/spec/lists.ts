/** The first items of a list, and the number of the others: "a, b and 3 more". */
export function firstOf(items: readonly string[], most: number, separator = ", "): string {
  const shown = items.slice(0, most).join(separator);
  return items.length <= most ? shown : `${shown} and ${items.length - most} more`;
}
