const NEXT = ". Next: ";

/** The parts of an error's message. */
export interface ErrorFields {
  /** The observation, with its likely cause. */
  readonly seen: string;
  /** The next command or step. */
  readonly next?: string;
}

/** An error whose advice can be left out where it is only the reason of another one. */
export class AdvisedError extends Error {
  readonly fields: ErrorFields;

  constructor(text: ErrorFields | string, options?: ErrorOptions) {
    const fields = typeof text === "string" ? fieldsOf(text) : text;
    super(fields.next === undefined ? fields.seen : `${fields.seen}${NEXT}${fields.next}`, options);
    this.fields = fields;
  }
}

/** The fields of a text from a host, where `die` of lib.sh has joined them. */
function fieldsOf(text: string): ErrorFields {
  const at = text.indexOf(NEXT);
  return at < 0 ? { seen: text } : { seen: text.slice(0, at), next: text.slice(at + NEXT.length) };
}

/** The message of a caught value, without its advice. */
export function seenIn(error: unknown): string {
  if (error instanceof AdvisedError) return error.fields.seen;
  return error instanceof Error ? error.message : String(error);
}
