import { firstOf } from "../../spec/lists";
import type { Finding } from "./findings";

/** The first six items, and the number of the others. */
export function listed(items: readonly string[]): string {
  return firstOf(items, 6);
}

const finding =
  (verdict: Finding["verdict"]) =>
  (check: string, seen: string, next = ""): Finding => ({
    verdict,
    check,
    seen: seen.replace(/\s+/g, " "),
    next,
  });

export const ok: (check: string, seen: string) => Finding = finding("ok");
export const warn: (check: string, seen: string, next: string) => Finding = finding("warn");
export const fail: (check: string, seen: string, next: string) => Finding = finding("fail");

export const isFailure = ({ verdict }: Finding): boolean => verdict === "fail";
