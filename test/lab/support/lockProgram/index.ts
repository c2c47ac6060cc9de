import * as pulumi from "@pulumi/pulumi";
import { program } from "./program";

const config = new pulumi.Config();
program("cli", config.requireObject("cluster"), config.requireSecret("sshPrivateKey"));
