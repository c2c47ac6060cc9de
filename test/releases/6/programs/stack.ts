// Frozen from 54189b71 by test/releases/freeze.ts. If it fails, fix the package, not this file.
import { clusterFromConfig, type ClusterOutputs } from "../../../../components";

// The SDK formats a stack trace for each of its promises. With V8's default of ten frames that takes a fifth of the program's time.
Error.stackTraceLimit = 4;

export = async (): Promise<ClusterOutputs> => (await clusterFromConfig()).outputs;
