/** The plugin that Pulumi starts for programs in other languages. */
import * as pulumi from "@pulumi/pulumi";
import { RELEASE } from "../components/release";
import { construct } from "./construct";
import { packageSchema } from "./packageSchema";

// The SDK formats a stack trace for each of its promises, which takes long with V8's default of ten frames.
Error.stackTraceLimit = 4;

void pulumi.provider.main(
  { version: RELEASE, getSchema: () => Promise.resolve(JSON.stringify(packageSchema())), construct },
  process.argv.slice(2),
);
