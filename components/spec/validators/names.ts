import type { ValueError } from "../problems";

/** Longest DNS label, in characters (RFC 1035, 2.3.4). */
const LABEL_LIMIT = 63;

const LABEL = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/;

/** Validates a name of a cluster or namespace (RFC 1123 label). */
export function checkLabel(text: string): ValueError | undefined {
  return text.length <= LABEL_LIMIT && LABEL.test(text)
    ? undefined
    : {
        message: "is not a name of lower-case letters, digits and hyphens (RFC 1123 label, at most 63)",
        cure: cureLabel(text),
      };
}

function cureLabel(text: string): string {
  const better = nearestLabel(text);
  return LABEL.test(better) ? `write ${better}` : "choose a name such as worker-1";
}

function nearestLabel(text: string): string {
  return text
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .slice(0, LABEL_LIMIT)
    .replace(/^-+|-+$/g, "");
}

/**
 * Validates a node's name: labels with dots between them (RFC 1123 subdomain). Kubernetes allows 253 characters, but the kubelet also puts the
 * name into the label `kubernetes.io/hostname`, whose value has at most 63.
 */
export function checkNodeName(text: string): ValueError | undefined {
  const error = nodeNameError(text);
  // The kubelet too takes a host's name in lower case.
  return error && { ...error, meant: text.toLowerCase().replace(/\.$/, "") };
}

function nodeNameError(text: string): ValueError | undefined {
  const labels = text.split(".");
  const [first = ""] = labels;
  if (labels.length === 1) return checkLabel(text);
  if (/^[\d.]+$/.test(text))
    return { message: "is an address where a name is needed", cure: "choose a name such as worker-1" };
  // approver.sh gives no node a certificate for such a name.
  if (first === "kubernetes")
    return {
      message: "begins like the names in the API servers' certificates, which no node may have",
      cure: `choose a name such as ${["node-1", ...labels.slice(1)].join(".")}`,
    };
  if (text.length > LABEL_LIMIT)
    return {
      message: `has ${text.length} characters, and the node's label kubernetes.io/hostname holds at most ${LABEL_LIMIT}`,
      cure: `${cureLabel(first)}; the whole name may stand in ssh.address`,
    };
  if (labels.every((label) => LABEL.test(label))) return undefined;
  const better = labels.map(nearestLabel).filter((label) => label !== "");
  return {
    message: "is not a name of lower-case letters, digits, hyphens and dots (RFC 1123 subdomain)",
    cure: better.length > 0 ? `write ${better.join(".")}` : "choose a name such as worker-1",
  };
}

const LABEL_VALUE = /^[A-Za-z0-9]([-._A-Za-z0-9]*[A-Za-z0-9])?$/;

/** Validates a rack or zone, which becomes the value of a node's label. */
export function checkLabelValue(text: string): ValueError | undefined {
  return text.length <= LABEL_LIMIT && LABEL_VALUE.test(text)
    ? undefined
    : {
        message: "can't be the value of a node label (letters, digits, - _ . inside, at most 63)",
        cure: "choose a short word, such as rack-1",
      };
}

/**
 * Validates a login. sshd takes every name that the host knows, such as john.doe, john@corp.example or CORP\john of a directory, but cuts it at
 * a colon. The ssh client reads a leading hyphen as an option.
 */
export function checkUser(text: string): ValueError | undefined {
  if (text.includes(":"))
    return {
      hidden: true,
      message: "has a colon, which no user name has",
      cure: "write only the user's name; the login is by key, and the port has a key of its own",
    };
  return /^(?!-)\P{Cc}+$/u.test(text)
    ? undefined
    : { message: "is not a user name", cure: "write root, or a user who may sudo without a password" };
}

/** Validates a login that becomes part of a restic repository's address and of its ssh command, which have no common way to quote. */
export function checkStoreUser(text: string): ValueError | undefined {
  return /^\w[-\w.]*(@[-\w.]+)?$/.test(text)
    ? undefined
    : {
        message: "is not a user name of letters, digits, - _ . and at most one @",
        cure: "write it like backup or backup@corp.example",
      };
}

/** Validates the name of a secret config key, such as `example`. */
export function checkSecretName(text: string, example: string): ValueError | undefined {
  return CONFIG_KEY.test(text)
    ? undefined
    : {
        hidden: true,
        message: "is not the name of a config key; if it is the secret itself, treat it as leaked",
        cure: `pulumi config set --secret ${example}, and write ${example} here`,
      };
}

/** Validates the name of the secret config key of the ssh key. */
export function checkKeyName(text: string): ValueError | undefined {
  if (text.includes("PRIVATE KEY") || text.includes("\n")) {
    return {
      message: "is a key where the name of a secret is needed",
      cure: "treat that key as leaked; pulumi config set --secret sshPrivateKey < KEYFILE, and write privateKey: sshPrivateKey",
    };
  }
  return CONFIG_KEY.test(text)
    ? undefined
    : {
        message: "is not the name of a config key",
        cure: "pulumi config set --secret sshPrivateKey < KEYFILE, and write privateKey: sshPrivateKey",
      };
}

const CONFIG_KEY = /^[A-Za-z][-\w]*(:[A-Za-z][-\w]*)?$/;

/** Validates the name of a kubeadm preflight check. */
export function checkPreflight(text: string): ValueError | undefined {
  if (text.toLowerCase() === "all") {
    return {
      message: "would hide every problem that kubeadm finds",
      cure: "name the checks, such as SystemVerification",
    };
  }
  return /^[A-Za-z][-\w./]*$/.test(text)
    ? undefined
    : {
        message: "is not a name of a kubeadm check",
        cure: "copy it from kubeadm's output, such as SystemVerification",
      };
}

/** Validates a Slack channel. */
export function checkChannel(text: string): ValueError | undefined {
  return /^[#@][^\s#@]+$/.test(text)
    ? undefined
    : {
        message: "is not a channel",
        cure: 'write it in quotes, such as "#alerts"',
        ...(/^[a-z][-\w]*$/.test(text) && { meant: `#${text}` }),
      };
}

/** Validates an image reference with its registry and an exact tag, so that every host pulls the same image. */
export function checkImage(text: string): ValueError | undefined {
  const [, registry = "", tag = ""] =
    /^([a-z0-9.-]+(?::\d+)?)\/[a-z0-9._/-]+:([\w][\w.-]*)(?:@sha256:[0-9a-f]{64})?$/.exec(text) ?? [];
  return /[.:]/.test(registry) && tag !== "latest" && tag !== ""
    ? undefined
    : {
        message: "is not an image with its registry and an exact tag",
        cure: "write it like docker.io/library/nginx:1.28.0",
      };
}

/** Validates a sha256. */
export function checkSha256(text: string): ValueError | undefined {
  return /^[0-9a-f]{64}$/.test(text)
    ? undefined
    : {
        message: "is not a sha256 (64 hex digits in lower case)",
        cure: "sha256sum manifest.txt",
        meant: text.toLowerCase().replace(/^sha256:|\s+\*?manifest\.txt$/g, ""),
      };
}
