/** The engine's side of the protocol, for what Pulumi's mocks lack: hooks, and the answers of old versions. The program and the SDK are real. */
import * as grpc from "@grpc/grpc-js";
import { CallbacksClient } from "@pulumi/pulumi/proto/callback_grpc_pb";
import { CallbackInvokeRequest, type Callback } from "@pulumi/pulumi/proto/callback_pb";
import { EngineService } from "@pulumi/pulumi/proto/engine_grpc_pb";
import { LogSeverity, type LogRequest } from "@pulumi/pulumi/proto/engine_pb";
import { ResourceMonitorService } from "@pulumi/pulumi/proto/resource_grpc_pb";
import * as proto from "@pulumi/pulumi/proto/resource_pb";
import { Empty } from "google-protobuf/google/protobuf/empty_pb";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";

/** How to run testProgram.ts. */
export interface EngineOptions {
  /** Its working directory. */
  readonly directory: string;
  readonly env: NodeJS.ProcessEnv;
  readonly preview?: boolean;
  /** What knows no hooks: the CLI, or only its language host, which passes on the CLI's features. */
  readonly old?: "cli" | "language host";
  /** Gets each command's `create`, after its hooks. Copies do nothing, as if they were in the state. */
  readonly onCommand?: (line: string) => Promise<unknown>;
}

/** What the program did. */
export interface EngineRun {
  readonly failed: boolean;
  /** Types of the resources that providers would have got. */
  readonly resources: string[];
  readonly errors: string[];
  readonly warnings: string[];
}

/** Runs testProgram.ts to its end. */
export async function runWithEngine(options: EngineOptions): Promise<EngineRun> {
  const run: Omit<EngineRun, "failed"> = { resources: [], errors: [], warnings: [] };
  const server = new grpc.Server();
  server.addService(ResourceMonitorService, monitor(options, run.resources));
  server.addService(EngineService, {
    log: unary((request: LogRequest) => {
      if (request.getSeverity() === LogSeverity.ERROR) run.errors.push(request.getMessage());
      if (request.getSeverity() === LogSeverity.WARNING) run.warnings.push(request.getMessage());
      return new Empty();
    }),
  });
  const port = await new Promise<number>((resolve, reject) =>
    server.bindAsync("127.0.0.1:0", grpc.ServerCredentials.createInsecure(), (error, bound) =>
      error ? reject(error) : resolve(bound),
    ),
  );
  const flags = [`--monitor=127.0.0.1:${port}`, `--engine=127.0.0.1:${port}`, "--project=p", "--stack=s"];
  const program = spawn(
    process.execPath,
    ["--require", require.resolve("tsx/cjs"), require.resolve("@pulumi/pulumi/cmd/run")].concat(
      flags,
      options.preview === true ? ["--dry-run"] : [],
      ["--organization=o", `--pwd=${options.directory}`, join(__dirname, "testProgram.ts")],
    ),
    {
      env: { PATH: process.env["PATH"], ...options.env },
      stdio: ["ignore", "ignore", "inherit"],
      timeout: 120_000,
      killSignal: "SIGKILL",
    },
  );
  const [code] = (await once(program, "exit")) as [number | null];
  server.forceShutdown();
  if (code === null) throw new Error(`the program did not end: ${run.errors.slice(0, 3).join("\n")}`);
  return { ...run, failed: code !== 0 };
}

function monitor({ old, onCommand }: EngineOptions, resources: string[]): grpc.UntypedServiceImplementation {
  const hooks = new Map<string, Callback | undefined>();
  return {
    supportsFeature: unary((request: proto.SupportsFeatureRequest) =>
      new proto.SupportsFeatureResponse().setHassupport(old !== "cli" || request.getId() !== "resourceHooks"),
    ),
    ...(old === undefined && {
      registerResourceHook: unary((request: proto.RegisterResourceHookRequest) => {
        if (hooks.has(request.getName())) throw new Error(`two hooks have the name ${request.getName()}`);
        hooks.set(request.getName(), request.getCallback());
        return new Empty();
      }),
    }),
    registerResource: unary(async (request: proto.RegisterResourceRequest) => {
      const [type, name] = [request.getType(), request.getName()];
      if (request.getCustom()) resources.push(type);
      if (type === "command:remote:Command") {
        for (const hook of request.getHooks()?.getBeforeUpdateList() ?? []) await call(hooks.get(hook)!);
        await onCommand?.(request.getObject()?.toJavaScript()["create"] as string);
      }
      return new proto.RegisterResourceResponse().setUrn(`urn:pulumi:s::p::${type}::${name}`).setId(name);
    }),
    registerResourceOutputs: unary(() => new Empty()),
  };
}

function call(callback: Callback): Promise<void> {
  const client = new CallbacksClient(callback.getTarget(), grpc.credentials.createInsecure());
  const request = new CallbackInvokeRequest()
    .setToken(callback.getToken())
    .setRequest(new proto.ResourceHookRequest().serializeBinary());
  return new Promise((resolve, reject) =>
    client.invoke(request, (error) => {
      client.close();
      if (error) reject(error);
      else resolve();
    }),
  );
}

function unary<Request>(answer: (request: Request) => unknown): grpc.handleUnaryCall<Request, unknown> {
  return ({ request }, done) =>
    void Promise.resolve(request)
      .then(answer)
      .then(
        (response) => done(null, response),
        (error: unknown) => done(error as Error),
      );
}
