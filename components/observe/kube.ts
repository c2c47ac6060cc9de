/**
 * The one client of the Kubernetes API. It is not @kubernetes/client-node, which is an ES module for Node.js 22, while programs may be CommonJS
 * on Node.js 20.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { retry } from "../host/retry";
import type { Answer, ApiConnection } from "./apiConnection";
import type { ApiObject, Metadata } from "./objects";

/** Objects in one answer. kubectl asks for as many. */
const PAGE = 500;

/** Seconds for which a request waits in all at a server that says it is busy, unless the client's patience is longer. */
const BUSY_SECONDS = 30;

/** Asks for a list without the content of its objects. */
const ONLY_METADATA = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";

type Query = Readonly<Record<string, string>>;
type Request = Parameters<ApiConnection["send"]>;

/** The body of a refusal. */
interface Status {
  readonly message?: string;
  readonly metadata?: { readonly continue?: string };
  readonly details?: { readonly causes?: readonly { readonly reason?: string }[] };
}

/** The API has refused a request. */
export class ApiError extends Error {
  readonly status: number;

  constructor({ status, body }: Answer) {
    super(statusIn(body).message ?? body.slice(0, 300));
    this.status = status;
  }
}

/** Requests to the cluster's API. If a server stops answering, the next request looks for another one. */
export class Kube {
  private connection: Promise<ApiConnection> | undefined;

  /**
   * @param connect finds an API server that is ready
   * @param patience seconds for which a request is repeated after its first failure, while no server answers it
   */
  constructor(
    private readonly connect: () => Promise<ApiConnection>,
    private readonly patience: number,
  ) {}

  /** An object; undefined if it does not exist. */
  async get<T>(path: string): Promise<T | undefined> {
    const body = await this.unlessMissing("GET", path);
    return body === undefined ? undefined : (JSON.parse(body) as T);
  }

  /** All objects of a collection; none if the API does not know their kind. */
  async list<T>(path: string, query: Query = {}): Promise<T[]> {
    const all: T[] = [];
    for await (const page of this.pages<T>(path, query)) all.push(...page);
    return all;
  }

  /** The same a page at a time, for collections of which the caller keeps little. */
  async *pages<T>(path: string, query: Query = {}, accept?: string): AsyncGenerator<T[]> {
    let next = "";
    do {
      const search = new URLSearchParams({ ...query, limit: String(PAGE), continue: next }).toString();
      const answer = await this.request("GET", `${path}?${search}`, undefined, accept);
      if (answer.status === 404) return;
      // A list expires after five minutes. The server then offers the rest of it as it is now.
      next = answer.status === 410 ? (statusIn(answer.body).metadata?.continue ?? "") : "";
      if (next !== "") continue;
      const page = JSON.parse(bodyOf(answer)) as { items: T[] | null; metadata: { continue?: string } };
      yield page.items ?? [];
      next = page.metadata.continue ?? "";
    } while (next !== "");
  }

  /** The metadata of all objects of a collection, without a download of their content. */
  async listMetadata(path: string): Promise<Metadata[]> {
    const all: Metadata[] = [];
    for await (const page of this.pages<ApiObject>(path, {}, ONLY_METADATA))
      all.push(...page.map(({ metadata }) => metadata));
    return all;
  }

  /** Creates an object. @throws an ApiError if it exists */
  async create(path: string, object: object): Promise<void> {
    bodyOf(await this.request("POST", path, object));
  }

  /** Merges fields into an object; false if it does not exist. */
  async patch(path: string, fields: object): Promise<boolean> {
    return (await this.unlessMissing("PATCH", path, fields)) !== undefined;
  }

  /** Creates an object in a collection, or merges its fields into the one that exists. */
  async apply(
    path: string,
    object: ApiObject & { readonly spec?: object; readonly data?: object },
  ): Promise<void> {
    if (!(await this.patch(`${path}/${object.metadata.name}`, object))) await this.create(path, object);
  }

  /** Deletes an object, if it exists, and does not wait for its end. @param options DeleteOptions */
  async delete(path: string, options?: object): Promise<void> {
    await this.unlessMissing("DELETE", path, options);
  }

  /** The server that answers now. */
  server(): Promise<ApiConnection> {
    this.connection ??= this.connect();
    return this.connection;
  }

  /** Ends the connection; the next request opens another one. */
  close(): void {
    void this.connection?.then(
      (connection) => connection.close(),
      () => undefined,
    );
    this.connection = undefined;
  }

  private async unlessMissing(...request: Request): Promise<string | undefined> {
    const answer = await this.request(...request);
    return answer.status === 404 ? undefined : bodyOf(answer);
  }

  private async request(...request: Request): Promise<Answer> {
    const attempt = (): Promise<Answer> => this.attempt(request);
    const end = Date.now() + Math.max(BUSY_SECONDS, this.patience) * 1000;
    for (;;) {
      const answer = await attempt().catch((error: unknown) => {
        if (this.patience === 0) throw error;
        return retry(this.patience, attempt);
      });
      const pauseMs = busySeconds(request[0], answer) * 1000;
      if (pauseMs === 0 || Date.now() + pauseMs > end) return answer;
      await sleep(pauseMs);
    }
  }

  /** @throws if the server is broken, so that the next attempt looks for another one */
  private async attempt(request: Request): Promise<Answer> {
    const server = this.server();
    try {
      const answer = await (await server).send(...request);
      // A webhook that is down gives a new object such an answer too.
      if (request[0] !== "POST" && answer.status >= 500) throw new ApiError(answer);
      return answer;
    } catch (error) {
      if (this.connection === server) this.close();
      throw error;
    }
  }
}

/** Seconds for which a busy server asks to wait; 0 for any other answer. A budget or a webhook refuses an eviction with the same status. */
function busySeconds(
  method: string,
  { status, body, retryAfter = method === "POST" ? 0 : 1 }: Answer,
): number {
  if (status !== 429) return 0;
  return statusIn(body).details?.causes?.some(({ reason }) => reason === "DisruptionBudget") ? 0 : retryAfter;
}

/** @throws an ApiError for a refusal */
function bodyOf(answer: Answer): string {
  if (answer.status >= 300) throw new ApiError(answer);
  return answer.body;
}

function statusIn(body: string): Status {
  try {
    return (JSON.parse(body) as Status | null) ?? {};
  } catch {
    return {};
  }
}
