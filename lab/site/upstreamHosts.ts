/** Servers of binaries, each with the one that sends the files. */
export const DOWNLOAD_HOSTS: Readonly<Record<string, string>> = {
  "dl.k8s.io": "cdn.dl.k8s.io",
  "github.com": "release-assets.githubusercontent.com",
  "get.pulumi.com": "get.pulumi.com",
  // Pulumi asks for plugins here first. The stand-in has none, as if GitHub's rate limit were reached.
  "api.github.com": "api.github.com",
};

/** Servers of images, each with its registry as images name it. */
export const REGISTRY_HOSTS: Readonly<Record<string, string>> = {
  "registry.k8s.io": "registry.k8s.io",
  "registry-1.docker.io": "docker.io",
  "gcr.io": "gcr.io",
  "quay.io": "quay.io",
};

/** All names of the stand-in. */
export const NAMES: readonly string[] = [
  ...new Set([...Object.entries(DOWNLOAD_HOSTS).flat(), ...Object.keys(REGISTRY_HOSTS)]),
];

/** A bad day of upstream. */
export interface Fault {
  /** Text in the URLs that it hits, which begin with the server's name. */
  readonly url: string;
  /** An HTTP status, or a download that breaks off in its middle. */
  readonly answer: number | "cut";
  /** How long it lasts, from the first request that it hits. */
  readonly seconds: number;
}
