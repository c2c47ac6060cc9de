export * from "./clusterChecks";
export * from "./findings";
export { checkParameters, networkParameters } from "./parameters";
