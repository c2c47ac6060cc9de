import { posix } from "node:path";
import { download, withoutLogins } from "../../components/charts/curl";
import { place, type BinaryArtifact } from "../../components/spec/artifacts";
import { supports } from "../../components/spec/programVersions";
import type { Architecture } from "../../components/spec/types";
import { versionsOfPatch } from "../../components/spec/versions";
import { messageOf } from "../shared/errors";

/** The programs that hosts verify by a checksum. */
export const PROGRAMS = ["kubernetes", "etcd", "containerd", "runc", "cniPlugins"] as const;

/** A version of a program. */
export interface Release {
  readonly program: (typeof PROGRAMS)[number];
  readonly version: string;
}

type Binary = Pick<BinaryArtifact, "name" | "version">;

/** The releases that the words PROGRAM=VERSION name. @throws if the package can't install one */
export function releasesOf(words: readonly string[]): Release[] {
  return words.map((word) => {
    const [, name, version] = /^(\w+)=v?(\d+\.\d+\.\d+)$/.exec(word) ?? [];
    const program = PROGRAMS.find((one) => one === name);
    if (program === undefined || version === undefined)
      throw new Error(
        `${word} is not PROGRAM=VERSION. Likely cause: a version without three numbers, or a program other than ${PROGRAMS.join(", ")}. ` +
          "Next: write it like runc=1.5.4; for other programs, see docs/operations/versions.md",
      );
    if (words.filter((one) => one.startsWith(`${program}=`)).length > 1)
      throw new Error(`${program} is named more than once. Next: name one version of it`);
    if (program === "kubernetes" ? !versionsOfPatch(version) : !supports(program, version))
      throw new Error(
        `${word} is not a supported version. Likely cause: it is too old or too new for this release of ha-kubernetes. ` +
          "Next: choose a minor version from docs/config.md, or update the package",
      );
    return { program, version };
  });
}

/** The files of a release that hosts download. */
export function binariesOf({ program, version }: Release): Binary[] {
  if (program !== "kubernetes")
    return [{ name: program === "cniPlugins" ? "cni-plugins" : program, version }];
  return (["kubeadm", "kubelet", "kubectl"] as const).map((name) => ({ name, version }));
}

/** The publisher's sha256 of a binary. @param pinned the checksums that it must not contradict, by the places that have them */
export function publishedSum(
  { name, version }: Binary,
  architecture: Architecture,
  base: string,
  pinned: Readonly<Record<string, unknown>>,
): string {
  const { path } = place(name, version, architecture);
  const url = `${base}/${checksumPath(name, path)}`;
  const [shown, file] = [withoutLogins(url), posix.basename(path)];
  const text = textAt(url, `${name} ${version}`).trim();
  // Kubernetes publishes the bare checksum. The others have lines of sha256sum, which runc wraps in a PGP signature.
  const lines = (name.startsWith("kube") ? `${text}  ${file}` : text).matchAll(/^([\da-f]{64}) [ *](\S+)$/gm);
  const [sum, ...others] = new Set([...lines].filter((line) => line[2] === file).map((line) => line[1]));
  if (sum === undefined || others.length > 0)
    throw new Error(
      `${shown} does not have exactly one sha256 of ${file}. ` +
        `Likely cause: a proxy's page, a damaged copy, or a new format of the publisher. Next: curl -L ${shown}`,
    );
  for (const [where, known] of Object.entries(pinned))
    if (typeof known === "string" && known !== sum)
      throw new Error(
        `${shown} has the checksum ${sum} of ${file}, but ${where} pins ${known}. ` +
          "Likely cause: a wrong pin, or a file that was replaced on the server. " +
          "Next: compare both with the publisher's release page; delete a wrong pin of yours, or report one of the package",
      );
  return sum;
}

function checksumPath(name: Binary["name"], path: string): string {
  if (name === "etcd") return `${posix.dirname(path)}/SHA256SUMS`;
  if (name === "runc") return `${posix.dirname(path)}/runc.sha256sum`;
  return `${path}.${name === "containerd" ? "sha256sum" : "sha256"}`;
}

function textAt(url: string, release: string): string {
  try {
    return download(url).toString();
  } catch (error) {
    const advice = messageOf(error).includes("error: 404")
      ? `${release} is not released, or the mirror lacks its checksum file. Next: look the version up on the publisher's release page`
      : "this machine has no way there. Next: set HTTPS_PROXY, or name your own server by --mirror";
    throw new Error(`${messageOf(error)}. Likely cause: ${advice}`, { cause: error });
  }
}
