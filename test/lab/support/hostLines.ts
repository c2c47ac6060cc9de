import * as hostLines from "../../../lab/hostLines";
import type { Shape } from "../../../lab/labHosts";
import { lab } from "./lab";

// The edits of `hosts` in lab/hostLines.ts, on the lab of the tests.
export const deleteLines = (name: string) => hostLines.deleteLines(lab, name);
export const restoreLines = (name: string) => hostLines.restoreLines(lab, name);
export const setLost = (name: string, lost = true) => hostLines.setLost(lab, name, lost);
export const addHost = (name: string, shape: Shape, address?: string) =>
  hostLines.addHost(lab, name, shape, address);
