import { z } from "zod";
import { about, hostKey, port, text } from "./schemaHelpers";
import { checkAddressOrName } from "./validators/addresses";
import { checkKeyName, checkUser } from "./validators/names";

/** A host through which others are reached. */
export const jumpSchema = z
  .strictObject({
    address: text(checkAddressOrName).meta(about("Address or name of the jump host.")),
    port: port().default(22).meta(about("Its ssh port.")),
    user: text(checkUser).optional().meta(about("User on it.", "`ssh.user`")),
    hostKey: hostKey().meta(about("Its public host key, as `hosts[].ssh.hostKey`.")),
  })
  .optional();

/** Section `ssh`. */
export const sshSchema = z
  .strictObject({
    user: text(checkUser)
      .default("root")
      .meta(about("User on the hosts: root, or one with sudo and no password.")),
    port: port().default(22).meta(about("ssh port of the hosts.")),
    privateKey: text(checkKeyName)
      .optional()
      .meta(about("Name of the secret config key that holds the private key.", "the agent of SSH_AUTH_SOCK")),
    jump: jumpSchema.meta(about("Jump host to all hosts.", "hosts are reached directly")),
  })
  .prefault({})
  .meta(about("SSH settings for all hosts; `hosts[].ssh` overrides them."));

/** SSH settings for all hosts; `hosts[].ssh` overrides them. */
export type SshConfig = z.output<typeof sshSchema>;
