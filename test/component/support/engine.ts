/** Runs Pulumi programs with mocks instead of the engine. Records all resources that a program registers. */
import { X509Certificate } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import type {
  RegisterResourceOutputsRequest,
  RegisterResourceRequest,
} from "@pulumi/pulumi/proto/resource_pb";
import { Struct } from "google-protobuf/google/protobuf/struct_pb";

// mocha sets this to Infinity, but the SDK creates a stack trace for each of its promises.
Error.stackTraceLimit = 10;

/** A value as the SDK sends it to the engine; a secret is wrapped in an object with a signature. */
export type Wire = null | string | number | boolean | Wire[] | { [key: string]: Wire };

/** A registered resource. */
export interface RegisteredResource {
  readonly urn: string;
  readonly type: string;
  readonly name: string;
  readonly parent: string;
  readonly inputs: Record<string, Wire>;
  /** Outputs that a component passes to `registerOutputs`. */
  outputs: Record<string, Wire>;
  /** URNs of the resources that it depends on. */
  readonly dependencies: readonly string[];
  /** Its provider as "URN::ID"; empty for components and for the default provider. */
  readonly provider: string;
  readonly options: {
    readonly triggers: boolean;
    readonly retainOnDelete: boolean;
    readonly protect?: true;
    /** URN of the resource with which it is deleted; empty if there is none. */
    readonly deletedWith: string;
    /** Earlier names, from its aliases. */
    readonly formerNames: readonly string[];
  };
}

/** All resources that a program has registered, in their order. */
export class Run {
  constructor(readonly all: readonly RegisteredResource[]) {}

  /** The resources of a type. */
  of(type: string): RegisteredResource[] {
    return this.all.filter((resource) => resource.type === type);
  }

  /** The only resource with this name, and with this type if one is given. */
  named(name: string, type?: string): RegisteredResource {
    const [found, ...more] = this.all.filter((a) => a.name === name && (type ?? a.type) === a.type);
    if (!found || more.length > 0)
      throw new Error(`${more.length + (found ? 1 : 0)} resources have the name ${name}`);
    return found;
  }

  /** Names of the resources that a resource depends on. */
  waitsFor(resource: RegisteredResource): string[] {
    const names = new Map(this.all.map(({ urn, name }) => [urn, name]));
    return resource.dependencies.map((urn) => names.get(urn) ?? urn);
  }
}

/** A word in every secret of the mocks and of the tests, by which a leaked secret is found. */
export const CANARY = "CANARY";

let last: Promise<unknown> = Promise.resolve();

/** Outputs of a stack's last update, which a program reads by a StackReference. */
export type StackOutputs = Readonly<Record<string, unknown>>;

/** Finds the inputs with which a resource is in the stack's state. */
type StoredInputs = (type: string, name: string) => Record<string, Wire> | undefined;

/**
 * Runs a program with mocks and returns the resources that it registers. Concurrent calls run one after the other.
 *
 * @param leftOut names of commands for which the engine answers with an earlier run's state, as with `--target`
 */
export function record(
  program: () => unknown,
  preview = false,
  before: StackOutputs = {},
  stored: StoredInputs = () => undefined,
  leftOut?: RegExp,
): Promise<Run> {
  const run = last.then(() => recordNow(program, preview, before, stored, leftOut));
  last = run.catch(() => undefined);
  return run;
}

/** Mocks are global to the process, so only one program can run at a time. */
async function recordNow(
  program: () => unknown,
  preview: boolean,
  before: StackOutputs,
  stored: StoredInputs,
  leftOut: RegExp | undefined,
): Promise<Run> {
  let current: RegisterResourceRequest | undefined;
  const registered = new Map<string, RegisteredResource>();
  await pulumi.runtime.setMocks(
    {
      newResource: ({ type, name, inputs }) => ({
        id: `${name}-id`,
        state: {
          ...(inputs as Record<string, unknown>),
          ...(leftOut?.test(name) && { create: "the command of an earlier run" }),
          ...markSecrets(outputsOf(type, name), current?.getAdditionalsecretoutputsList() ?? []),
          ...(type === "pulumi:pulumi:StackReference" && { outputs: before }),
        },
      }),
      call: ({ inputs }) => inputs as Record<string, unknown>,
    },
    "ha-kubernetes",
    "test",
    preview,
    "organization",
  );
  const monitor = pulumi.runtime.getMonitor() as unknown as Monitor;
  const { registerResource, registerResourceOutputs } = monitor;
  // Pulumi's mocks don't get dependencies, parents and marks of secrets, so they are read from the requests.
  monitor.registerResource = (request, done) => {
    current = request;
    keepIgnored(request, stored(request.getType(), request.getName()));
    return registerResource.call(monitor, request, (error, response) => {
      if (response) registered.set(response.getUrn(), resourceOf(request, response.getUrn()));
      done(error, response);
    });
  };
  monitor.registerResourceOutputs = (request, done) => {
    const component = registered.get(request.getUrn());
    if (component) component.outputs = request.getOutputs()?.toJavaScript() ?? {};
    registerResourceOutputs.call(monitor, request, done);
  };
  // The SDK creates a stack trace for every promise, which takes half of the run's time if traces are long.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 1;
  try {
    await program();
    await pulumi.runtime.disconnect();
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
  return new Run([...registered.values()]);
}

/** Puts the stored values in place of the inputs that a resource names in `ignoreChanges`, as the engine does. */
function keepIgnored(request: RegisterResourceRequest, stored: Record<string, Wire> | undefined): void {
  const ignored = request.getIgnorechangesList();
  const inputs = request.getObject();
  if (!stored || !inputs || ignored.length === 0) return;
  const kept = Object.entries(stored).filter(([key]) => ignored.includes(key));
  const others = Object.entries(inputs.toJavaScript()).filter(([key]) => !ignored.includes(key));
  request.setObject(Struct.fromJavaScript(Object.fromEntries([...others, ...kept])));
}

type Done<T> = (error: Error | null, response: T | undefined) => void;

/** The part of the mocks' monitor through which resources are registered. */
interface Monitor {
  registerResource: (
    this: Monitor,
    request: RegisterResourceRequest,
    done: Done<{ getUrn(): string }>,
  ) => Promise<void>;
  registerResourceOutputs: (
    this: Monitor,
    request: RegisterResourceOutputsRequest,
    done: Done<unknown>,
  ) => void;
}

function resourceOf(request: RegisterResourceRequest, urn: string): RegisteredResource {
  return {
    urn,
    type: request.getType(),
    name: request.getName(),
    parent: request.getParent(),
    inputs: request.getObject()?.toJavaScript() ?? {},
    outputs: {},
    dependencies: request.getDependenciesList(),
    provider: request.getProvider(),
    options: {
      triggers: request.getReplacementTrigger() !== undefined,
      retainOnDelete: request.getRetainondelete() === true,
      ...(request.getProtect() === true && { protect: true }),
      deletedWith: request.getDeletedwith(),
      formerNames: request.getAliasesList().flatMap((alias) => alias.getSpec()?.getName() || []),
    },
  };
}

/** A certificate that can be parsed. It must not change, as frozen states of releases contain it. */
const CERTIFICATE = new X509Certificate(`-----BEGIN CERTIFICATE-----
MIIBBzCBrgIBATAKBggqhkjOPQQDAjAPMQ0wCwYDVQQDDARtb2NrMCAXDTI2MTIz
MDEzMTIyNVoYDzIxMjYxMjA2MTMxMjI1WjAPMQ0wCwYDVQQDDARtb2NrMFkwEwYH
KoZIzj0CAQYIKoZIzj0DAQcDQgAEy4BPJFJI2VobBzxEqE6fdb2s+SDQwV7unCem
CZcLDfnt5hdt2UXwwg60ENo2igrCgeUwGJCci0xxP3cr10dFtjAKBggqhkjOPQQD
AgNIADBFAiEA+iKJfTbtGZ5MN/S14m4eD4O5RRfFYoE0nLfl/F9BErcCIHqgDMMk
WpVW3Mc9SI35+96hRQav0zKy+IlUxAEVefBi
-----END CERTIFICATE-----`);

/** Outputs of the providers' resources. */
function outputsOf(type: string, name: string): Record<string, string> {
  const pem = (kind: string, text: string) =>
    `-----BEGIN ${kind}-----\n${text} ${name}\n-----END ${kind}-----\n`;
  // A rotation parses its new keys, whose names have their counter.
  const real = /\.\d+(-|$)/.test(name) ? CERTIFICATE : undefined;
  switch (type) {
    case "tls:index/privateKey:PrivateKey":
      return {
        privateKeyPem: pem("EC PRIVATE KEY", CANARY),
        publicKeyPem:
          real?.publicKey.export({ type: "spki", format: "pem" }).toString() ?? pem("PUBLIC KEY", "of"),
      };
    case "tls:index/certRequest:CertRequest":
      return { certRequestPem: pem("CERTIFICATE REQUEST", "of") };
    case "tls:index/selfSignedCert:SelfSignedCert":
    case "tls:index/locallySignedCert:LocallySignedCert":
      return {
        certPem: real?.toString() ?? pem("CERTIFICATE", "of"),
        validityEndTime: "2029-12-20T00:00:00Z",
      };
    case "random:index/randomPassword:RandomPassword":
      return { result: `${CANARY}-${name}` };
    case "random:index/randomString:RandomString":
      return { result: `id-${name}` };
    case "command:remote:Command":
      return { stdout: "ok\tnodes\tfine\t", stderr: "" };
    default:
      return {};
  }
}

/** Marks outputs as secrets if the SDK has requested it, as the engine does. */
function markSecrets(outputs: Record<string, string>, secrets: readonly string[]): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(outputs).map(([key, value]) => [
      key,
      secrets.includes(key) ? pulumi.secret(value) : value,
    ]),
  );
}
